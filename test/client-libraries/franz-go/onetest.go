package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// onetest runs one small test against each bootstrap address on stdin, with default settings.
func onetest(prefix string) {
	input := bufio.NewScanner(os.Stdin)
	for count := 0; input.Scan(); count++ {
		runTest(strings.Split(input.Text(), ","), fmt.Sprintf("%s-%d", prefix, count))
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func runTest(brokers []string, topic string) {
	ctx := context.Background()
	producer, err := kgo.NewClient(kgo.SeedBrokers(brokers...))
	must(err)
	_, err = kadm.NewClient(producer).CreateTopic(ctx, 1, int16(len(brokers)), nil, topic)
	must(err)
	fmt.Println("created")

	must(producer.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(topic)}).FirstErr())
	producer.Close()
	fmt.Println("written")

	consumer, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic))
	must(err)
	fetches := consumer.PollFetches(ctx)
	must(fetches.Err())
	if value := fetches.Records()[0].Value; string(value) != topic {
		log.Fatalf("read %q", value)
	}
	fmt.Println("read")

	time.Sleep(50 * time.Millisecond)
	consumer.Close()
	fmt.Println("closed")
}
