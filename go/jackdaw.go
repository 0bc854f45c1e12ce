// Package jackdaw starts temporary Kafka clusters for tests.
//
//	func TestOrders(t *testing.T) {
//		t.Parallel()
//		kafka := jackdaw.Start(t, jackdaw.WithTopics("orders"))
//		kafka.Produce(t, "orders", jackdaw.Text("anna", "7 apples"))
//		orders := kafka.Records(t, "orders", jackdaw.Count(1))
//	}
//
// The package runs the jackdaw command, which it finds through JACKDAW_BIN or
// the PATH.
//
// Methods take the test that calls them, so subtests can share a cluster. They
// end that test if they fail, so call them from the test's own goroutine.
//
// If JACKDAW_EXISTING_CLUSTER is set, the tests use the cluster at that address
// instead. Nothing is deleted there, and tests that need control over the
// brokers are skipped.
package jackdaw

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
)

const existingVariable = "JACKDAW_EXISTING_CLUSTER"

// ErrExistingCluster means that JACKDAW_EXISTING_CLUSTER is set, and that
// something requires a cluster that Jackdaw started.
var ErrExistingCluster = errors.New(existingVariable + " is set")

// Kafka is a running cluster. It is safe for concurrent use.
type Kafka struct {
	// BootstrapServers has the plaintext addresses, separated by commas.
	BootstrapServers string
	// Brokers has the same addresses as a list. Broker IDs start at 1.
	Brokers []string
	// Home is the directory with the data and logs, for "jackdaw --home". It is
	// empty for an existing cluster.
	Home string
	// Login is nil without [WithSecure].
	Login *Login

	registryURL string
	process     *process
	// awaited is the topic of the last read that timed out.
	awaited atomic.Pointer[string]
}

// Login has what a client needs for the SASL_SSL listeners.
type Login struct {
	BootstrapServers string
	// Authority is the path of the CA certificate to trust, in PEM format.
	Authority string
	// Mechanism is the SASL mechanism, such as SCRAM-SHA-512.
	Mechanism string
	Username  string
	Password  string
}

// An Option configures a cluster.
type Option func(*settings)

type settings struct {
	brokers   int
	topics    []Topic
	arguments []string
}

// WithBrokers sets the number of brokers, from 1 (the default) to 9.
func WithBrokers(count int) Option {
	return func(s *settings) { s.brokers = count }
}

// WithTopics creates topics with the broker's defaults.
func WithTopics(names ...string) Option {
	return func(s *settings) {
		for _, name := range names {
			s.topics = append(s.topics, Topic{Name: name})
		}
	}
}

// WithTopic creates a topic with its own settings.
func WithTopic(topic Topic) Option {
	return func(s *settings) { s.topics = append(s.topics, topic) }
}

// WithConfig adds a broker setting, as in server.properties.
func WithConfig(name, value string) Option {
	return withArgument("--override=" + name + "=" + value)
}

// WithTopicFile creates the topics and records of a file, as "jackdaw apply" does.
func WithTopicFile(path string) Option {
	return withArgument("--apply=" + path)
}

// WithSecure adds SASL_SSL listeners and a user. See [Kafka.Login].
func WithSecure() Option {
	return withArgument("--secure")
}

func withArgument(argument string) Option {
	return func(s *settings) { s.arguments = append(s.arguments, argument) }
}

// Start starts a private cluster on free ports, and deletes it when the test
// and its subtests have ended. If the test has failed, it first logs the
// findings of "jackdaw why".
func Start(t testing.TB, options ...Option) *Kafka {
	t.Helper()
	kafka, err := New(options...)
	check(t, err)
	t.Cleanup(func() {
		t.Helper()
		defer kafka.Close()
		if t.Failed() && kafka.process.isRunning() {
			t.Log(kafka.describeFailure())
		}
	})
	return kafka
}

// New starts a cluster outside a test, for example in TestMain. The cluster
// ends with [Kafka.Close], or with this process at the latest.
func New(options ...Option) (*Kafka, error) {
	wanted := settings{brokers: 1}
	for _, option := range options {
		option(&wanted)
	}
	location := "--brokers=" + strconv.Itoa(wanted.brokers)
	if address := strings.TrimSpace(os.Getenv(existingVariable)); address != "" {
		if len(wanted.arguments) > 0 {
			return nil, fmt.Errorf("%w: the test requires broker settings, a topic file or TLS", ErrExistingCluster)
		}
		location = "--existing=" + address
	}

	var introduction struct {
		BootstrapServers, SchemaRegistryURL, Home string
		Brokers                                   []struct{ Address string }
		Login                                     *Login
	}
	process, err := startProcess(append(wanted.arguments, location), &introduction)
	if err != nil {
		return nil, fmt.Errorf("the cluster didn't start: %w", err)
	}
	kafka := &Kafka{
		BootstrapServers: introduction.BootstrapServers,
		Home:             introduction.Home,
		Login:            introduction.Login,
		registryURL:      introduction.SchemaRegistryURL,
		process:          process,
	}
	for _, broker := range introduction.Brokers {
		kafka.Brokers = append(kafka.Brokers, broker.Address)
	}
	if len(kafka.Brokers) < wanted.brokers {
		err = fmt.Errorf("%w: the test requires %d brokers", ErrExistingCluster, wanted.brokers)
	} else if len(wanted.topics) > 0 {
		err = kafka.createTopics(wanted.topics)
	}
	if err != nil {
		kafka.Close()
		return nil, err
	}
	return kafka, nil
}

// Close stops the cluster and deletes its files. It leaves an existing cluster
// as it is.
func (k *Kafka) Close() {
	k.process.close()
}

// IsExisting reports whether this is the cluster that JACKDAW_EXISTING_CLUSTER names.
func (k *Kafka) IsExisting() bool {
	return k.Home == ""
}

// SchemaRegistryURL returns the address of the schema registry. On an existing
// cluster, it skips the test unless SCHEMA_REGISTRY_URL is set.
func (k *Kafka) SchemaRegistryURL(t testing.TB) string {
	t.Helper()
	if k.registryURL == "" {
		check(t, fmt.Errorf("%w: the test also requires SCHEMA_REGISTRY_URL", ErrExistingCluster))
	}
	return k.registryURL
}

// Checkpoint saves topics, records, configs and offsets for [Kafka.Rollback].
// It replaces the previous checkpoint.
func (k *Kafka) Checkpoint(t testing.TB) {
	t.Helper()
	check(t, k.process.call("checkpoint", nil, nil))
}

// Rollback ends all faults, restarts stopped brokers and restores the
// checkpoint. Clients stay connected, but close Sarama and kafka-go consumers
// first, because they don't rewind and would skip records.
func (k *Kafka) Rollback(t testing.TB) {
	t.Helper()
	check(t, k.process.call("recover", nil, nil))
	check(t, k.process.call("rollback", nil, nil))
}

// Why returns the output of "jackdaw why", which diagnoses why records aren't
// arriving. With an empty name, it checks the whole cluster.
func (k *Kafka) Why(t testing.TB, topicOrGroup string) string {
	t.Helper()
	findings, err := k.diagnose(topicOrGroup)
	check(t, err)
	return findings
}

func (k *Kafka) diagnose(topicOrGroup string) (string, error) {
	arguments := []string{"why", "--home=" + k.Home}
	if k.IsExisting() {
		arguments[1] = "--bootstrap-server=" + k.BootstrapServers
	}
	if topicOrGroup != "" {
		arguments = append(arguments, "--", topicOrGroup)
	}
	return k.process.capture(arguments)
}

func (k *Kafka) describeFailure() string {
	topic := ""
	if awaited := k.awaited.Load(); awaited != nil {
		topic = *awaited
	}
	findings, err := k.diagnose(topic)
	if err != nil {
		findings = err.Error()
	}
	return strings.TrimSpace("jackdaw why "+topic) + ":\n" + findings
}

func check(t testing.TB, err error) {
	t.Helper()
	if errors.Is(err, ErrExistingCluster) {
		t.Skipf("jackdaw: %v", err)
	} else if err != nil {
		t.Fatalf("jackdaw: %v", err)
	}
}
