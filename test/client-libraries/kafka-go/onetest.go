package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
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
	admin := &kafka.Client{Addr: kafka.TCP(brokers...)}
	response, err := admin.CreateTopics(ctx, &kafka.CreateTopicsRequest{
		Topics: []kafka.TopicConfig{{Topic: topic, NumPartitions: 1, ReplicationFactor: len(brokers)}}})
	must(err)
	must(response.Errors[topic])
	fmt.Println("created")

	writer := &kafka.Writer{Addr: admin.Addr, Topic: topic}
	must(writer.WriteMessages(ctx, kafka.Message{Value: []byte(topic)}))
	must(writer.Close())
	fmt.Println("written")

	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, Topic: topic, GroupID: topic})
	message, err := reader.ReadMessage(ctx)
	must(err)
	if string(message.Value) != topic {
		log.Fatalf("read %q", message.Value)
	}
	fmt.Println("read")

	time.Sleep(50 * time.Millisecond)
	must(reader.Close())
	fmt.Println("closed")
}
