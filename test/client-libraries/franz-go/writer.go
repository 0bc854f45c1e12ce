package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Writes a record every 10 ms, as test/client-libraries/README.md says.
func writer(bootstrap, topic string) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	go func() {
		io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(bootstrap, ",")...), kgo.DefaultProduceTopic(topic))
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	ticker := time.NewTicker(10 * time.Millisecond)
	for sequence := 0; ctx.Err() == nil; sequence++ {
		client.Produce(context.Background(), kgo.StringRecord(fmt.Sprint(sequence)), func(record *kgo.Record, err error) {
			if err != nil {
				fmt.Println("failed", sequence, err)
			} else {
				fmt.Println("acked", record.Partition, record.Offset, sequence)
			}
		})
		<-ticker.C
	}
	client.Flush(context.Background())
	client.Close()
}
