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
// If the test fails for any reason, it logs the findings of "jackdaw why".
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
	"sync"
	"testing"
)

const existingVariable = "JACKDAW_EXISTING_CLUSTER"

// ErrExistingCluster means that JACKDAW_EXISTING_CLUSTER is set, and that
// something requires a cluster that Jackdaw started.
var ErrExistingCluster = errors.New(existingVariable + " is set")

// warned has the warnings about ignored settings that this process has printed.
var warned sync.Map

// Kafka is a running cluster. It is safe for concurrent use.
type Kafka struct {
	// BootstrapServers has the plaintext addresses, separated by commas.
	BootstrapServers string
	// Brokers has the same addresses as a list. Broker IDs start at 1, or at
	// the setting node.id.
	Brokers []string
	// Home is the directory with the data and logs, for "jackdaw --home". It is
	// empty for an existing cluster.
	Home string
	// Login is nil without [WithSecure].
	Login *Login

	registryURL string
	process     *process
	// tests has a *watchedTest for each running test that has used the cluster.
	tests sync.Map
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
	brokers      int
	topics       []Topic
	arguments    []string
	port         int
	registryPort int
}

// WithBrokers sets the number of brokers, from 1 (the default) to 9.
func WithBrokers(count int) Option {
	return func(s *settings) { s.brokers = count }
}

// WithPort sets the port of the first broker. Further brokers take the
// following ports, and the start fails if one is taken. 0 means free ports.
func WithPort(port int) Option {
	return func(s *settings) { s.port = port }
}

// WithRegistryPort sets the port of the schema registry, as [WithPort] does.
func WithRegistryPort(port int) Option {
	return func(s *settings) { s.registryPort = port }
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

// Start starts a private cluster, and deletes it when the test
// and its subtests have ended. If the test has failed, it first logs the
// findings of "jackdaw why".
func Start(t testing.TB, options ...Option) *Kafka {
	t.Helper()
	kafka, err := New(options...)
	check(t, err)
	t.Cleanup(kafka.Close)
	kafka.watch(t)
	return kafka
}

// New starts a cluster outside a test, for example in TestMain, where
// [Kafka.Setup] prepares it. The cluster ends with [Kafka.Close], or with this
// process at the latest.
func New(options ...Option) (*Kafka, error) {
	wanted := settings{brokers: 1}
	for _, option := range options {
		option(&wanted)
	}
	location := []string{"--brokers=" + strconv.Itoa(wanted.brokers)}
	if wanted.port != 0 {
		location = append(location, "--port="+strconv.Itoa(wanted.port))
	}
	if wanted.registryPort != 0 {
		location = append(location, "--registry-port="+strconv.Itoa(wanted.registryPort))
	}
	if address := strings.TrimSpace(os.Getenv(existingVariable)); address != "" {
		if len(wanted.arguments) > 0 {
			return nil, fmt.Errorf("%w: the test requires broker settings, a topic file or TLS", ErrExistingCluster)
		}
		location = []string{"--existing=" + address}
	}

	var introduction struct {
		BootstrapServers, SchemaRegistryURL, Home string
		Brokers                                   []struct{ Address string }
		Login                                     *Login
		Warnings                                  []string
	}
	process, err := startProcess(append(wanted.arguments, location...), &introduction)
	if err != nil {
		return nil, fmt.Errorf("the cluster didn't start: %w", err)
	}
	for _, warning := range introduction.Warnings {
		if _, isKnown := warned.LoadOrStore(warning, true); !isKnown {
			fmt.Fprintln(os.Stderr, warningPrefix+warning)
		}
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
		err = kafka.Setup().CreateTopics(wanted.topics...)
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
	k.watch(t)
	if k.registryURL == "" {
		check(t, fmt.Errorf("%w: the test also requires SCHEMA_REGISTRY_URL", ErrExistingCluster))
	}
	return k.registryURL
}

// Checkpoint saves topics, records, configs and offsets for [Kafka.Revert] and
// [Kafka.Rollback]. It replaces the previous checkpoint.
func (k *Kafka) Checkpoint(t testing.TB) {
	t.Helper()
	k.check(t, k.Setup().Checkpoint())
}

// Revert ends all faults, restarts stopped brokers and undoes everything since
// the checkpoint, without moving offsets back. Topics created since then are
// emptied. Clients can stay connected.
func (k *Kafka) Revert(t testing.TB) {
	t.Helper()
	k.reset(t, "revert")
}

// Rollback ends all faults, restarts stopped brokers and restores the
// checkpoint, including its offsets. Close your consumers first, or use
// [Kafka.Revert]: Sarama and kafka-go would skip records, and franz-go would
// report lost ones.
func (k *Kafka) Rollback(t testing.TB) {
	t.Helper()
	k.reset(t, "rollback")
}

func (k *Kafka) reset(t testing.TB, command string) {
	t.Helper()
	// A test that defers this call would otherwise be diagnosed without its records.
	k.logFailure(t, k.watch(t))
	check(t, k.process.call("recover", nil, nil))
	var result struct{ Warning string }
	check(t, k.process.call(command, nil, &result))
	if result.Warning != "" {
		t.Logf("jackdaw: %s", result.Warning)
	}
}

func (k *Kafka) check(t testing.TB, err error) {
	t.Helper()
	k.watch(t)
	check(t, err)
}

func check(t testing.TB, err error) {
	t.Helper()
	if errors.Is(err, ErrExistingCluster) {
		t.Skipf("jackdaw: %v", err)
	} else if err != nil {
		t.Fatalf("jackdaw: %v", err)
	}
}
