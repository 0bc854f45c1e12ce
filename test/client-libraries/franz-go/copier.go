package main

import (
	"context"
	"fmt"
	"log"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

// copier copies each value to "copies" in a transaction, and prints it.
func copier(brokers, topic, group string) {
	ctx := context.Background()
	session, err := kgo.NewGroupTransactSession(
		kgo.SeedBrokers(strings.Split(brokers, ",")...),
		kgo.ConsumerGroup(group),
		kgo.ConsumeTopics(topic),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.TransactionalID(group),
		kgo.DefaultProduceTopic("copies"),
	)
	stopAt := func(err error) {
		if err != nil {
			log.Fatal(err)
		}
	}
	stopAt(err)
	for {
		fetches := session.PollFetches(ctx)
		stopAt(fetches.Err())
		stopAt(session.Begin())
		for _, record := range fetches.Records() {
			stopAt(session.ProduceSync(ctx, kgo.SliceRecord(record.Value)).FirstErr())
			fmt.Println(string(record.Value))
		}
		_, err := session.End(ctx, kgo.TryCommit)
		stopAt(err)
	}
}
