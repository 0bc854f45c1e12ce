package jackdaw_test

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"jackdaw"
)

// recorder stands in for a test that is expected to fail or be skipped.
type recorder struct {
	testing.TB
	failure, skip, log string
	cleanups           []func()
}

func (r *recorder) Cleanup(cleanup func()) { r.cleanups = append(r.cleanups, cleanup) }
func (r *recorder) Name() string           { return r.TB.Name() + "/recorded" }
func (r *recorder) Failed() bool           { return r.failure != "" }
func (r *recorder) Log(args ...any)        { r.log += fmt.Sprint(args...) }

func (r *recorder) Fatalf(format string, args ...any) {
	r.failure = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func (r *recorder) Skipf(format string, args ...any) {
	r.skip = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func record(t testing.TB, test func(testing.TB)) *recorder {
	r := &recorder{TB: t}
	done := make(chan struct{})
	go func() {
		defer close(done)
		test(r)
	}()
	<-done
	for _, cleanup := range slices.Backward(r.cleanups) {
		cleanup()
	}
	return r
}

func expectText(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
}

func expectValues(t *testing.T, records []jackdaw.Record, want ...string) {
	t.Helper()
	var got []string
	for _, record := range records {
		got = append(got, record.Value)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got values %q, want %q", got, want)
	}
}

func TestRecordsComeBackAsWritten(t *testing.T) {
	t.Parallel()
	kafka := jackdaw.Start(t, jackdaw.WithTopic(jackdaw.Topic{Name: "orders", Partitions: 2}))
	binary := jackdaw.NewRecord{
		Key:       []byte("ä\n"),
		Value:     []byte{0xff},
		Headers:   []jackdaw.Header{{Key: "trace", Value: []byte("1")}, {Key: "raw", Value: []byte{0x80}}, {Key: "null"}},
		Timestamp: time.UnixMilli(5),
	}
	large := strings.Repeat("x", 200_000)
	kafka.Produce(t, "orders", binary.InPartition(1), jackdaw.NewRecord{}.InPartition(1),
		jackdaw.Text("", "").InPartition(1), jackdaw.Text("", large).InPartition(1))

	got := kafka.Records(t, "orders", jackdaw.Count(4), jackdaw.CommittedOnly())
	want := jackdaw.Record{
		Topic: "orders", Partition: 1, Timestamp: time.UnixMilli(5),
		Key: "ä\n", KeyBytes: binary.Key, Value: "\ufffd", ValueBytes: binary.Value,
		Headers:     map[string]string{"trace": "1", "raw": "\ufffd", "null": ""},
		HeaderBytes: map[string][]byte{"trace": []byte("1"), "raw": {0x80}, "null": nil},
	}
	if !reflect.DeepEqual(got[0], want) {
		t.Errorf("got %#v, want %#v", got[0], want)
	}
	if got[1].ValueBytes != nil || got[2].ValueBytes == nil || got[3].Value != large {
		t.Errorf("a null, empty or large value has changed: %v", got[1:3])
	}
}

func TestRollbackUndoesRecordsFaultsAndCrashes(t *testing.T) {
	t.Parallel()
	kafka := jackdaw.Start(t, jackdaw.WithBrokers(3),
		jackdaw.WithTopic(jackdaw.Topic{Name: "orders", Replicas: 3}))
	kafka.Produce(t, "orders", jackdaw.Text("", "seed"))
	kafka.Checkpoint(t)

	kafka.Produce(t, "orders", jackdaw.Text("", "undone"))
	fault := kafka.FailRequests(t, jackdaw.RequestFault{API: "Produce", Error: "INVALID_RECORD", Times: 9})
	rejected := record(t, func(t testing.TB) { kafka.Produce(t, "orders", jackdaw.Text("", "x")) })
	if hits := fault.Hits(t); !rejected.Failed() || hits != 1 {
		t.Errorf("got failure %q after %d hits, want a failure after 1", rejected.failure, hits)
	}
	kafka.FailNetwork(t, jackdaw.NetworkFault{Latency: time.Millisecond}).End(t)
	kafka.KillBroker(t, 2)
	kafka.PauseBroker(t, 3)
	kafka.Rollback(t)

	kafka.Produce(t, "orders", jackdaw.Text("", "next"))
	expectValues(t, kafka.Records(t, "orders", jackdaw.Count(2), jackdaw.Timeout(time.Minute)), "seed", "next")
}

func TestEveryFaultReachesBrokerZero(t *testing.T) {
	t.Parallel()
	faults := []jackdaw.NetworkFault{
		{CutOff: jackdaw.BrokerZero},
		{Latency: time.Millisecond, Broker: jackdaw.BrokerZero},
	}
	kafka := jackdaw.Start(t, jackdaw.WithConfig("node.id", "0"))
	for _, fault := range faults {
		kafka.FailNetwork(t, fault).End(t)
	}
	kafka.PauseBroker(t, 0)
	kafka.ResumeBroker(t, jackdaw.BrokerZero)
	kafka.StopBroker(t, 0)
	kafka.StartBroker(t, jackdaw.BrokerZero)
	kafka.KillBroker(t, jackdaw.BrokerZero)
	kafka.StartBroker(t, 0)
	kafka.Produce(t, "orders", jackdaw.Text("anna", "next"))
	expectValues(t, kafka.Records(t, "orders"), "next")

	// Only a cluster without broker 0 shows that the constant differs from an unset field.
	other := jackdaw.Start(t)
	other.FailNetwork(t, jackdaw.NetworkFault{Latency: time.Millisecond}).End(t)
	for _, fault := range faults {
		result := record(t, func(t testing.TB) { other.FailNetwork(t, fault) })
		expectText(t, result.failure, "there is no broker 0")
	}
}

func TestHeldRequestIsDiscardedAndDroppedResponseIsRetried(t *testing.T) {
	t.Parallel()
	kafka := jackdaw.Start(t, jackdaw.WithTopics("orders"))
	hold := kafka.FailRequests(t, jackdaw.RequestFault{API: "ApiVersions", Hold: true, ClientID: "go"})
	connection, err := net.Dial("tcp", kafka.BootstrapServers)
	if err != nil {
		t.Fatal(err)
	}
	defer connection.Close()
	// An ApiVersions request of version 0 from the client "go".
	if _, err := connection.Write([]byte("\x00\x00\x00\x0c\x00\x12\x00\x00\x00\x00\x00\x01\x00\x02go")); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(time.Minute); hold.Held(t) != 1; {
		if time.Now().After(deadline) {
			t.Fatal("the request was not held")
		}
	}
	if closed, held := kafka.DisconnectClient(t, "go"), hold.Held(t); closed != 1 || held != 0 {
		t.Errorf("got %d closed connections and %d held requests, want 1 and 0", closed, held)
	}

	drop := kafka.FailRequests(t, jackdaw.RequestFault{API: "Produce", DropResponse: true})
	kafka.Produce(t, "orders", jackdaw.Text("", "once"))
	if hits := drop.Hits(t); hits != 1 {
		t.Errorf("got %d dropped responses, want 1", hits)
	}
	expectValues(t, kafka.Records(t, "orders"), "once")
}

func TestSecureClusterHasTLSAndRegistry(t *testing.T) {
	t.Parallel()
	kafka := jackdaw.Start(t, jackdaw.WithSecure())
	authority, err := os.ReadFile(kafka.Login.Authority)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	connection, err := tls.Dial("tcp", kafka.Login.BootstrapServers, &tls.Config{RootCAs: roots})
	if err != nil {
		t.Fatal(err)
	}
	connection.Close()
	response, err := http.Get(kafka.SchemaRegistryURL(t) + "/subjects")
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	expectText(t, response.Status, "200")
}

func TestFailedTestIsDiagnosedAndCleanedUp(t *testing.T) {
	t.Parallel()
	var kafka *jackdaw.Kafka
	result := record(t, func(t testing.TB) {
		kafka = jackdaw.Start(t, jackdaw.WithTopics("orders"))
		kafka.Records(t, "orders", jackdaw.Count(1), jackdaw.Timeout(200*time.Millisecond))
	})
	expectText(t, result.failure, "none arrived")
	expectText(t, result.log, "jackdaw why orders:\n")
	if _, err := os.Stat(kafka.Home); !os.IsNotExist(err) {
		t.Errorf("the cluster's directory is still there: %v", err)
	}
	expectText(t, record(t, func(t testing.TB) { kafka.Checkpoint(t) }).failure, "is closed")
}

func TestPreparedClusterIsRevertedAndDiagnosesEachFailedTest(t *testing.T) {
	t.Parallel()
	kafka, err := jackdaw.New()
	if err != nil {
		t.Fatal(err)
	}
	defer kafka.Close()
	setup := kafka.Setup()
	if err := errors.Join(
		setup.CreateTopics(jackdaw.Topic{Name: "orders"}),
		setup.Produce("orders", jackdaw.Text("", "seed")),
		setup.Checkpoint(),
	); err != nil {
		t.Fatal(err)
	}

	var subtest *recorder
	parent := record(t, func(t testing.TB) {
		kafka.WhyOnFailure(t)
		subtest = record(t, func(t testing.TB) {
			defer kafka.Revert(t)
			kafka.Produce(t, "orders", jackdaw.Text("", "undone"))
			kafka.Records(t, "orders", jackdaw.Count(3), jackdaw.Timeout(0))
		})
		t.Fatalf("a subtest has failed")
	})
	expectText(t, subtest.log, "jackdaw why orders:\n")
	if strings.Count(subtest.log+parent.log, "jackdaw why orders:") != 1 || parent.log != "" {
		t.Errorf("got %q and %q, want only the subtest's findings", subtest.log, parent.log)
	}

	kafka.KillBroker(t, 1)
	kafka.Revert(t)
	kafka.Produce(t, "orders", jackdaw.Text("", "next"))
	records := kafka.Records(t, "orders")
	expectValues(t, records, "seed", "next")
	if last := records[len(records)-1]; last.Offset < 2 {
		t.Errorf("got %v, want an offset after that of the reverted record", last)
	}
}

func TestFailedStartSaysWhy(t *testing.T) {
	for _, test := range []struct {
		name string
		env  map[string]string
		want string
	}{
		{"invalid setting", nil, "num.partitions"},
		{"not installed", map[string]string{"JACKDAW_BIN": "", "PATH": ""}, "npm install --global"},
		{"wrong path", map[string]string{"JACKDAW_BIN": t.TempDir()}, "JACKDAW_BIN doesn't name"},
	} {
		t.Run(test.name, func(t *testing.T) {
			for name, value := range test.env {
				t.Setenv(name, value)
			}
			result := record(t, func(t testing.TB) {
				jackdaw.Start(t, jackdaw.WithConfig("num.partitions", "many"))
			})
			expectText(t, result.failure, test.want)
		})
	}
}

func TestExistingClusterIsLeftAlone(t *testing.T) {
	existing := jackdaw.Start(t, jackdaw.WithTopics("orders"))
	existing.Produce(t, "orders", jackdaw.Text("", "old"))
	t.Setenv("JACKDAW_EXISTING_CLUSTER", existing.BootstrapServers)
	t.Setenv("SCHEMA_REGISTRY_URL", "")

	kafka := jackdaw.Start(t, jackdaw.WithTopics("orders"))
	kafka.Produce(t, "orders", jackdaw.Text("", "new"))
	expectValues(t, kafka.Records(t, "orders"), "new")
	for reason, test := range map[string]func(testing.TB){
		`"rollback" requires`: kafka.Rollback,
		`"revert" requires`:   kafka.Revert,
		`"kill" requires`:     func(t testing.TB) { kafka.KillBroker(t, 1) },
		"SCHEMA_REGISTRY_URL": func(t testing.TB) { kafka.SchemaRegistryURL(t) },
		"3 brokers":           func(t testing.TB) { jackdaw.Start(t, jackdaw.WithBrokers(3)) },
		"TLS":                 func(t testing.TB) { jackdaw.Start(t, jackdaw.WithSecure()) },
	} {
		expectText(t, record(t, test).skip, reason)
	}
	kafka.Close()
	expectValues(t, existing.Records(t, "orders"), "old", "new")
}

func TestTakenPortIsAnError(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	port := listener.Addr().(*net.TCPAddr).Port
	for subject, option := range map[string]jackdaw.Option{
		"start: port":     jackdaw.WithPort(port),
		"registry's port": jackdaw.WithRegistryPort(port),
	} {
		want := fmt.Sprintf("%s %d is in use", subject, port)
		if _, err := jackdaw.New(option); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestIgnoredSettingIsReportedOnce(t *testing.T) {
	file, err := os.CreateTemp(t.TempDir(), "stderr")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	defer func(stderr *os.File) { os.Stderr = stderr }(os.Stderr)
	os.Stderr = file
	// The name is new even if this process repeats the test.
	name := fmt.Sprint("unknown.", time.Now().UnixNano())
	jackdaw.Start(t, jackdaw.WithConfig(name, "3"))
	jackdaw.Start(t, jackdaw.WithConfig(name, "3"))
	if text, _ := os.ReadFile(file.Name()); strings.Count(string(text), name) != 1 {
		t.Errorf("got %q, want one warning", text)
	}
}
