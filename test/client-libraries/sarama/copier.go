package main

import (
	"context"
	"fmt"
	"log"
	"strings"
	"sync"

	"github.com/IBM/sarama"
)

type copyHandler struct {
	printHandler
	group    string
	producer sarama.SyncProducer
	// Each partition has a goroutine, and the producer has one transaction at a time.
	turn sync.Mutex
}

func (handler *copyHandler) ConsumeClaim(_ sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		if err := handler.copy(message); err != nil {
			log.Fatal(err)
		}
	}
	return nil
}

func (handler *copyHandler) copy(message *sarama.ConsumerMessage) error {
	handler.turn.Lock()
	defer handler.turn.Unlock()
	if err := handler.producer.BeginTxn(); err != nil {
		return err
	}
	output := &sarama.ProducerMessage{Topic: "copies", Value: sarama.ByteEncoder(message.Value)}
	if _, _, err := handler.producer.SendMessage(output); err != nil {
		return err
	}
	fmt.Println(string(message.Value))
	if err := handler.producer.AddMessageToTxn(message, handler.group, nil); err != nil {
		return err
	}
	return handler.producer.CommitTxn()
}

// copier copies each value to "copies" in a transaction, and prints it.
func copier(brokers, topic, group string) {
	settings := sarama.NewConfig()
	settings.Consumer.Offsets.Initial = sarama.OffsetOldest
	settings.Consumer.Offsets.AutoCommit.Enable = false
	settings.Consumer.IsolationLevel = sarama.ReadCommitted
	settings.Net.MaxOpenRequests = 1
	settings.Producer.Idempotent = true
	settings.Producer.RequiredAcks = sarama.WaitForAll
	settings.Producer.Return.Successes = true
	settings.Producer.Transaction.ID = group
	producer, err := sarama.NewSyncProducer(strings.Split(brokers, ","), settings)
	if err != nil {
		log.Fatal(err)
	}
	handler := &copyHandler{group: group, producer: producer}
	consumer, err := sarama.NewConsumerGroup(strings.Split(brokers, ","), group, settings)
	for err == nil {
		err = consumer.Consume(context.Background(), []string{topic}, handler)
	}
	log.Fatal(err)
}
