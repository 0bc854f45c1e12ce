package orders

import (
	"context"
	"errors"
	"testing"

	"jackdaw"
)

// startService runs the service until the test ends.
func startService(t *testing.T, kafka *jackdaw.Kafka) {
	result := make(chan error)
	go func() { result <- WriteInvoices(t.Context(), kafka.Brokers) }()
	t.Cleanup(func() {
		if err := <-result; !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
}

func TestOrderGetsInvoice(t *testing.T) {
	t.Parallel()
	kafka := jackdaw.Start(t, jackdaw.WithTopics("orders", "invoices"))
	startService(t, kafka)

	kafka.Produce(t, "orders", jackdaw.Text("anna", "7 apples"))

	invoice := kafka.Records(t, "invoices", jackdaw.Count(1))[0]
	if invoice.Key != "anna" || invoice.Value != "invoice for 7 apples" {
		t.Errorf("got %v", invoice)
	}
}

func TestInvoiceIsRetried(t *testing.T) {
	t.Parallel()
	kafka := jackdaw.Start(t, jackdaw.WithTopics("orders", "invoices"))
	fault := kafka.FailRequests(t, jackdaw.RequestFault{
		API:   "Produce",
		Topic: "invoices",
		Error: "NOT_ENOUGH_REPLICAS",
	})
	startService(t, kafka)

	kafka.Produce(t, "orders", jackdaw.Text("ben", "2 pears"))

	invoices := kafka.Records(t, "invoices", jackdaw.Count(1))
	if hits := fault.Hits(t); len(invoices) != 1 || hits != 1 {
		t.Errorf("got %v after %d failed requests", invoices, hits)
	}
}
