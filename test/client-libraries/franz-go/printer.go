package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

// printer prints each value, with the library's default settings, and stops at any fetch error.
func printer(brokers, topic, group string) {
	options := []kgo.Opt{kgo.SeedBrokers(strings.Split(brokers, ",")...), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic)}
	switch os.Getenv("PRINTER") {
	case "latest":
		options = append(options, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	case "static":
		options = append(options, kgo.InstanceID("printer"))
	}
	client, err := kgo.NewClient(options...)
	for err == nil {
		fetches := client.PollFetches(context.Background())
		fetches.EachRecord(func(record *kgo.Record) { fmt.Println(string(record.Value)) })
		err = fetches.Err()
	}
	log.Fatal(err)
}
