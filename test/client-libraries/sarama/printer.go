package main

import (
	"context"
	"fmt"
	"log"
	"os"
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
	switch os.Getenv("PRINTER") {
	case "latest":
		settings.Consumer.Offsets.Initial = sarama.OffsetNewest
	case "static":
		settings.Version = sarama.V2_8_0_0
		settings.Consumer.Group.InstanceId = "printer"
	}
	consumer, err := sarama.NewConsumerGroup(strings.Split(brokers, ","), group, settings)
	for err == nil {
		err = consumer.Consume(context.Background(), []string{topic}, printHandler{})
	}
	log.Fatal(err)
}
