// franz-go's package sr, as test/client-libraries/README.md says.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/hamba/avro/v2"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

type customer struct {
	Name string `avro:"name" json:"name"`
}

type order struct {
	ID       int64    `avro:"id" json:"id"`
	Customer customer `avro:"customer" json:"customer"`
}

const (
	customerText = `{"type":"record","name":"Customer","namespace":"shop","fields":[{"name":"name","type":"string"}]}`
	ageText      = `{"type":"record","name":"Customer","namespace":"shop","fields":[{"name":"age","type":"int"}]}`
	orderText    = `{"type":"record","name":"Order","namespace":"shop","fields":[` +
		`{"name":"id","type":"long"},{"name":"customer","type":"shop.Customer"}]}`
)

var (
	bootstrap, url, prefix = os.Args[1], os.Args[2], os.Args[3]
	value                  = order{1 << 60, customer{"äß€😀"}}
	ctx                    = context.Background()
	registry               *sr.Client
)

func main() {
	var cancel context.CancelFunc
	ctx, cancel = context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var err error
	if registry, err = sr.NewClient(sr.URLs(url)); err != nil {
		panic(err)
	}
	step("avro", writeAvro)
	step("protobuf", writeProtobuf)
	step("json", writeJSON)
	step("refused", refused)
	step("found", found)
}

func step(name string, action func() error) {
	if err := action(); err != nil {
		fmt.Printf("fail %s %v\n", name, err)
		return
	}
	fmt.Printf("ok %s\n", name)
}

func check(got, expected any) error {
	if reflect.DeepEqual(got, expected) {
		return nil
	}
	return fmt.Errorf("%v instead of %v", got, expected)
}

// Registers the second schema with a reference to the first one.
func register(topic string, kind sr.SchemaType, name, part, whole string) (int, error) {
	subject := topic + "-customer"
	if _, err := registry.CreateSchema(ctx, subject, sr.Schema{Schema: part, Type: kind}); err != nil {
		return 0, err
	}
	references := []sr.SchemaReference{{Name: name, Subject: subject, Version: 1}}
	created, err := registry.CreateSchema(ctx, topic+"-value", sr.Schema{Schema: whole, Type: kind, References: references})
	return created.ID, err
}

// Writes a record, and decodes its value as a consumer reads it.
func throughKafka(topic string, serde *sr.Serde, value, into any) error {
	encoded, err := serde.Encode(value)
	if err != nil {
		return err
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap), kgo.AllowAutoTopicCreation(), kgo.ConsumeTopics(topic))
	if err != nil {
		return err
	}
	defer client.Close()
	if err := client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: encoded}).FirstErr(); err != nil {
		return err
	}
	for {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return err
		}
		if records := fetches.Records(); len(records) > 0 {
			return serde.Decode(records[0].Value, into)
		}
	}
}

func writeAvro() error {
	topic := prefix + "-avro"
	id, err := register(topic, sr.TypeAvro, "shop.Customer", customerText, orderText)
	if err != nil {
		return err
	}
	cache := &avro.SchemaCache{}
	if _, err := avro.ParseWithCache(customerText, "", cache); err != nil {
		return err
	}
	schema, err := avro.ParseWithCache(orderText, "", cache)
	if err != nil {
		return err
	}
	var serde sr.Serde
	serde.Register(id, order{},
		sr.EncodeFn(func(v any) ([]byte, error) { return avro.Marshal(schema, v) }),
		sr.DecodeFn(func(b []byte, v any) error { return avro.Unmarshal(schema, b, v) }))
	var read order
	return errors.Join(throughKafka(topic, &serde, value, &read), check(read, value))
}

func writeProtobuf() error {
	topic := prefix + "-protobuf"
	id, err := register(topic, sr.TypeProtobuf, "other.proto", `syntax = "proto3"; message Other {}`,
		`syntax = "proto3"; import "other.proto"; message Name { string value = 1; Other other = 2; }`)
	if err != nil {
		return err
	}
	var serde sr.Serde
	serde.Register(id, &wrapperspb.StringValue{}, sr.Index(0),
		sr.EncodeFn(func(v any) ([]byte, error) { return proto.Marshal(v.(proto.Message)) }),
		sr.DecodeFn(func(b []byte, v any) error { return proto.Unmarshal(b, v.(proto.Message)) }))
	var read wrapperspb.StringValue
	return errors.Join(throughKafka(topic, &serde, wrapperspb.String("äß€😀"), &read), check(read.Value, "äß€😀"))
}

func writeJSON() error {
	topic := prefix + "-json"
	id, err := register(topic, sr.TypeJSON, "customer.json", `{"type": "object", "required": ["name"]}`,
		`{"type": "object", "properties": {"customer": {"$ref": "customer.json"}}}`)
	if err != nil {
		return err
	}
	var serde sr.Serde
	serde.Register(id, order{}, sr.EncodeFn(json.Marshal), sr.DecodeFn(json.Unmarshal))
	var read order
	return errors.Join(throughKafka(topic, &serde, value, &read), check(read, value))
}

// CreateSchema also reads the versions of other subjects with the same schema, which another program
// may delete meanwhile.
func ofThisProgram(text string) sr.Schema {
	return sr.Schema{Schema: strings.Replace(text, `"fields"`, fmt.Sprintf(`"doc":%q,"fields"`, prefix), 1)}
}

func refused() error {
	subject := prefix + "-refused"
	if _, err := registry.CreateSchema(ctx, subject, ofThisProgram(customerText)); err != nil {
		return err
	}
	other := ofThisProgram(ageText)
	result, err := registry.CheckCompatibility(ctx, subject, -1, other)
	if err := errors.Join(err, check(result.Is, false)); err != nil {
		return err
	}
	_, err = registry.CreateSchema(ctx, subject, other)
	if err := check(codeOf(err), 40901); err != nil {
		return err
	}
	set := registry.SetCompatibility(ctx, sr.SetCompatibility{Level: sr.CompatNone}, subject)[0]
	created, err := registry.CreateSchema(ctx, subject, other)
	return errors.Join(set.Err, err, check(created.Version, 2))
}

func found() error {
	subject := prefix + "-refused"
	schema := ofThisProgram(customerText)
	first, err := registry.LookupSchema(ctx, subject, schema)
	if err := errors.Join(err, check(first.Version, 1)); err != nil {
		return err
	}
	text, err := registry.SchemaTextByID(ctx, first.ID)
	if err := errors.Join(err, check(text, schema.Schema)); err != nil {
		return err
	}
	subjects, err := registry.Subjects(ctx)
	if err := errors.Join(err, check(slices.Contains(subjects, subject), true)); err != nil {
		return err
	}
	referrers, err := registry.SchemaReferences(ctx, prefix+"-avro-customer", 1)
	if err := errors.Join(err, check(len(referrers), 1)); err != nil {
		return err
	}
	for _, how := range []sr.DeleteHow{sr.SoftDelete, sr.HardDelete} {
		versions, err := registry.DeleteSubject(ctx, subject, how)
		if err := errors.Join(err, check(versions, []int{1, 2})); err != nil {
			return err
		}
	}
	_, err = registry.SubjectVersions(ctx, subject)
	return check(codeOf(err), 40401)
}

func codeOf(err error) int {
	var answer *sr.ResponseError
	if errors.As(err, &answer) {
		return answer.ErrorCode
	}
	return 0
}
