package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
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

// valueHandler passes each record's value to the test.
type valueHandler chan string

func (valueHandler) Setup(sarama.ConsumerGroupSession) error { return nil }

func (valueHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (values valueHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkMessage(message, "")
		values <- string(message.Value)
	}
	return nil
}

func runTest(brokers []string, topic string) {
	settings := sarama.NewConfig()
	settings.Producer.Return.Successes = true
	settings.Consumer.Offsets.Initial = sarama.OffsetOldest
	admin, err := sarama.NewClusterAdmin(brokers, settings)
	must(err)
	must(admin.CreateTopic(topic, &sarama.TopicDetail{NumPartitions: 1, ReplicationFactor: int16(len(brokers))}, false))
	must(admin.Close())
	fmt.Println("created")

	producer, err := sarama.NewSyncProducer(brokers, settings)
	must(err)
	_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(topic)})
	must(err)
	must(producer.Close())
	fmt.Println("written")

	consumer, err := sarama.NewConsumerGroup(brokers, topic, settings)
	must(err)
	ctx, cancel := context.WithCancel(context.Background())
	values, ended := make(valueHandler, 1), make(chan struct{})
	go func() {
		must(consumer.Consume(ctx, []string{topic}, values))
		close(ended)
	}()
	if value := <-values; value != topic {
		log.Fatalf("read %q", value)
	}
	fmt.Println("read")

	time.Sleep(50 * time.Millisecond)
	cancel()
	<-ended
	must(consumer.Close())
	fmt.Println("closed")
}
