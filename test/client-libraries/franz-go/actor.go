package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A consumer that behaves as its options say. See test/situations/README.md.
func actor(bootstrap string, words []string) {
	options := map[string]string{}
	for _, word := range words {
		name, value, _ := strings.Cut(word, "=")
		options[name] = value
	}
	start := kgo.NewOffset().AtEnd()
	if options["auto.offset.reset"] == "earliest" {
		start = kgo.NewOffset().AtStart()
	}
	settings := []kgo.Opt{kgo.SeedBrokers(strings.Split(bootstrap, ",")...), kgo.ConsumeTopics(options["topic"]),
		kgo.ConsumerGroup(options["group"]), kgo.ConsumeResetOffset(start)}
	if options["commit"] == "each" {
		settings = append(settings, kgo.DisableAutoCommit())
	}
	client, err := kgo.NewClient(settings...)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer client.Close()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	workMs, _ := strconv.Atoi(options["workMs"])
	fmt.Println("started")
	for ctx.Err() == nil {
		for _, record := range client.PollRecords(ctx, 10).Records() {
			switch strconv.FormatInt(record.Offset, 10) {
			case options["hangAt"]:
				time.Sleep(time.Hour)
			case options["crashAt"]:
				return
			}
			time.Sleep(time.Duration(workMs) * time.Millisecond)
			if options["commit"] == "each" {
				_ = client.CommitRecords(ctx, record)
			}
		}
	}
}
