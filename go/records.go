package jackdaw

import (
	"encoding/base64"
	"errors"
	"fmt"
	"testing"
	"time"
)

// Topic describes a topic to create. Zero values select the broker's defaults.
type Topic struct {
	Name       string            `json:"-"`
	Partitions int               `json:"partitions,omitempty"`
	Replicas   int               `json:"replicas,omitempty"`
	Config     map[string]string `json:"config,omitempty"`
}

// NewRecord is a record to produce. A nil key or value is null.
type NewRecord struct {
	Key, Value []byte
	Headers    []Header
	// Timestamp is the current time if it is zero.
	Timestamp time.Time

	partition *int
}

// Header is a header of a record to produce. Keys may repeat.
type Header struct {
	Key   string
	Value []byte
}

// Text returns a record with this key and value. An empty key is null.
func Text(key, value string) NewRecord {
	record := NewRecord{Value: []byte(value)}
	if key != "" {
		record.Key = []byte(key)
	}
	return record
}

// InPartition returns a copy of the record for this partition. Otherwise the
// key determines the partition, as it does in Kafka's Java producer.
func (r NewRecord) InPartition(partition int) NewRecord {
	r.partition = &partition
	return r
}

func (r NewRecord) encode() object {
	headers := []object{}
	for _, header := range r.Headers {
		headers = append(headers, object{"key": header.Key, "value": encodeBytes(header.Value)})
	}
	fields := object{
		"key":       encodeBytes(r.Key),
		"value":     encodeBytes(r.Value),
		"headers":   headers,
		"partition": r.partition,
	}
	if !r.Timestamp.IsZero() {
		fields["timestamp"] = r.Timestamp.UnixMilli()
	}
	return fields
}

// Record is a record that was read from a topic.
type Record struct {
	Topic     string
	Partition int
	Offset    int64
	Timestamp time.Time
	// Key and Value are text, or JSON if they have a registered schema.
	Key, Value string
	// KeyBytes and ValueBytes are the stored bytes, and nil for null.
	KeyBytes, ValueBytes []byte
	// Headers has the last value of each key.
	Headers map[string]string
	// HeaderBytes has the same values as they are stored, and nil for null.
	HeaderBytes map[string][]byte
	// Schema is the name and version of the value's schema, such as "Order v1".
	Schema string
}

func (r Record) String() string {
	return fmt.Sprintf("%s-%d@%d %q: %q", r.Topic, r.Partition, r.Offset, r.Key, r.Value)
}

// A ReadOption configures [Kafka.Records].
type ReadOption func(object)

// Count waits until the topic has at least this many records.
func Count(count int) ReadOption {
	return func(options object) { options["count"] = count }
}

// Timeout limits the wait for records. The default is 10 seconds.
func Timeout(timeout time.Duration) ReadOption {
	return func(options object) { options["timeoutMs"] = timeout.Milliseconds() }
}

// CommittedOnly leaves out the records of open and aborted transactions.
func CommittedOnly() ReadOption {
	return func(options object) { options["committedOnly"] = true }
}

// CreateTopics creates topics.
func (k *Kafka) CreateTopics(t testing.TB, topics ...Topic) {
	t.Helper()
	k.check(t, k.Setup().CreateTopics(topics...))
}

// Produce writes records, and waits until all in-sync replicas have them.
func (k *Kafka) Produce(t testing.TB, topic string, records ...NewRecord) {
	t.Helper()
	k.check(t, k.Setup().Produce(topic, records...))
}

// Records reads a topic from the beginning, sorted by partition and offset.
// Without [Count], it returns the records that are there now.
func (k *Kafka) Records(t testing.TB, topic string, options ...ReadOption) []Record {
	t.Helper()
	request := object{"topic": topic}
	for _, option := range options {
		option(request)
	}
	if count, ok := request["count"].(int); ok && count < 1 {
		t.Fatalf("jackdaw: Count must be at least 1. To check that a topic is empty, leave it out")
	}
	var response struct {
		Records []struct {
			Partition            int
			Offset, Timestamp    int64
			Key, Value           *string
			KeyBytes, ValueBytes *storedBytes
			Headers              map[string]*string
			HeaderBytes          map[string]*storedBytes
			Schema               string
		}
	}
	err := k.process.call("records", request, &response)
	var failure *commandError
	if errors.As(err, &failure) && failure.Code == "REQUEST_TIMED_OUT" {
		k.watch(t).awaited.Store(&topic)
	}
	k.check(t, err)

	var records []Record
	for _, read := range response.Records {
		record := Record{
			Topic:       topic,
			Partition:   read.Partition,
			Offset:      read.Offset,
			Timestamp:   time.UnixMilli(read.Timestamp),
			Headers:     map[string]string{},
			HeaderBytes: map[string][]byte{},
			Schema:      read.Schema,
		}
		for key, text := range read.Headers {
			record.Headers[key], record.HeaderBytes[key] = decodePart(text, read.HeaderBytes[key])
		}
		record.Key, record.KeyBytes = decodePart(read.Key, read.KeyBytes)
		record.Value, record.ValueBytes = decodePart(read.Value, read.ValueBytes)
		records = append(records, record)
	}
	return records
}

// storedBytes is only sent for a key, value or header that differs from its text.
type storedBytes struct{ Base64 []byte }

func encodeBytes(bytes []byte) any {
	if bytes == nil {
		return nil
	}
	return object{"base64": base64.StdEncoding.EncodeToString(bytes)}
}

func decodePart(text *string, stored *storedBytes) (string, []byte) {
	switch {
	case text == nil:
		return "", nil
	case stored == nil:
		return *text, []byte(*text)
	}
	return *text, stored.Base64
}
