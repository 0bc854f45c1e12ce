// Bug: autocommit covers everything that was polled, including orders whose
// invoices the asynchronous Produce has only buffered.
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

type amount struct {
	Order int64 `json:"order"`
	Cents int64 `json:"cents"`
}

func main() {
	buggy := os.Args[1] == "buggy"
	options := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.DefaultProduceTopic("invoices"),
	}
	if !buggy {
		options = append(options, kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll())
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		log.Fatal(err)
	}
	defer client.CloseAllowingRebalance()
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()

	// A shutdown interrupts only the poll, so that the current batch is finished.
	ctx := context.Background()
	for running.Err() == nil {
		fetches := client.PollRecords(running, 50)
		fetches.EachError(func(topic string, partition int32, err error) {
			log.Printf("fetching %s %d: %v", topic, partition, err)
		})
		invoices := bill(fetches.Records())
		if buggy {
			for _, invoice := range invoices {
				client.Produce(ctx, invoice, logFailure)
			}
			continue
		}
		// Exit without committing; the restarted service reads the orders again.
		if err := client.ProduceSync(ctx, invoices...).FirstErr(); err != nil {
			log.Fatalf("producing: %v", err)
		}
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			log.Printf("committing: %v", err)
		}
		client.AllowRebalance()
	}
	if err := client.Flush(ctx); err != nil {
		log.Printf("flushing: %v", err)
	}
}

func bill(records []*kgo.Record) []*kgo.Record {
	var invoices []*kgo.Record
	for _, record := range records {
		var order amount
		if err := json.Unmarshal(record.Value, &order); err != nil || order.Order == 0 {
			log.Printf("skipped %d:%d", record.Partition, record.Offset)
			continue
		}
		value, _ := json.Marshal(amount{Order: order.Order, Cents: order.Cents * 120 / 100})
		invoices = append(invoices, &kgo.Record{Key: record.Key, Value: value})
	}
	return invoices
}

func logFailure(_ *kgo.Record, err error) {
	if err != nil {
		log.Printf("producing: %v", err)
	}
}
