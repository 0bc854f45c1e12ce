// Package orders turns orders into invoices.
package orders

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
)

// WriteInvoices writes an invoice for each order, until ctx is canceled.
func WriteInvoices(ctx context.Context, brokers []string) error {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(brokers...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.DefaultProduceTopic("invoices"),
	)
	if err != nil {
		return err
	}
	defer client.Close()

	for {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return err
		}
		for _, order := range fetches.Records() {
			invoice := kgo.KeyStringRecord(string(order.Key), "invoice for "+string(order.Value))
			if err := client.ProduceSync(context.WithoutCancel(ctx), invoice).FirstErr(); err != nil {
				return err
			}
		}
		if err := client.CommitUncommittedOffsets(context.WithoutCancel(ctx)); err != nil {
			return err
		}
	}
}
