package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/IBM/sarama"
)

// Writes a record every 10 ms, as test/client-libraries/README.md says.
func writer(bootstrap, topic string) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	go func() {
		io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	settings := sarama.NewConfig()
	settings.Producer.Idempotent = true
	settings.Producer.RequiredAcks = sarama.WaitForAll
	settings.Producer.Return.Successes = true
	settings.Net.MaxOpenRequests = 1
	producer, err := sarama.NewAsyncProducer(strings.Split(bootstrap, ","), settings)
	if err != nil {
		log.Fatal(err)
	}
	var pending sync.WaitGroup
	go func() {
		for {
			select {
			case record := <-producer.Successes():
				fmt.Println("acked", record.Partition, record.Offset, record.Value)
			case failure := <-producer.Errors():
				fmt.Println("failed", failure.Msg.Value, failure.Err)
			}
			pending.Done()
		}
	}()
	ticker := time.NewTicker(10 * time.Millisecond)
	for sequence := 0; ctx.Err() == nil; sequence++ {
		pending.Add(1)
		producer.Input() <- &sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(fmt.Sprint(sequence))}
		<-ticker.C
	}
	pending.Wait()
}
