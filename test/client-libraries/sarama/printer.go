package main

import (
	"context"
	"fmt"
	"log"
	"strings"

	"github.com/IBM/sarama"
)

type printHandler struct{}

func (printHandler) Setup(sarama.ConsumerGroupSession) error { return nil }

func (printHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (printHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		fmt.Println(string(message.Value))
		session.MarkMessage(message, "")
	}
	return nil
}

// printer prints each value, with the library's default settings.
func printer(brokers, topic, group string) {
	settings := sarama.NewConfig()
	settings.Consumer.Offsets.Initial = sarama.OffsetOldest
	consumer, err := sarama.NewConsumerGroup(strings.Split(brokers, ","), group, settings)
	for err == nil {
		err = consumer.Consume(context.Background(), []string{topic}, printHandler{})
	}
	log.Fatal(err)
}
