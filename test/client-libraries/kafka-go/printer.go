package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/segmentio/kafka-go"
)

// printer prints each value, with the library's default settings.
func printer(brokers, topic, group string) {
	config := kafka.ReaderConfig{Brokers: strings.Split(brokers, ","), Topic: topic, GroupID: group}
	if os.Getenv("PRINTER") == "latest" {
		config.StartOffset = kafka.LastOffset
	}
	reader := kafka.NewReader(config)
	for {
		message, err := reader.ReadMessage(context.Background())
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(string(message.Value))
	}
}
