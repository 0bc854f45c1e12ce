package main

import (
	"context"
	"fmt"
	"log"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

// printer prints each value, with the library's default settings, and stops at any fetch error.
func printer(brokers, topic, group string) {
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(brokers, ",")...), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic))
	for err == nil {
		fetches := client.PollFetches(context.Background())
		fetches.EachRecord(func(record *kgo.Record) { fmt.Println(string(record.Value)) })
		err = fetches.Err()
	}
	log.Fatal(err)
}
