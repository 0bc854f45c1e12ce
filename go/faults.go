package jackdaw

import (
	"math"
	"testing"
	"time"
)

// RequestFault selects requests to fail, delay or hold.
type RequestFault struct {
	// API is the name of the request in Kafka's protocol, such as "Produce".
	API string
	// Error is the error in the response, such as "NOT_ENOUGH_REPLICAS".
	Error string
	Delay time.Duration
	// Hold keeps requests waiting, unhandled, until the fault ends. If their
	// client disconnects first, they are discarded.
	Hold bool
	// DropResponse processes the request, then closes the connection instead
	// of responding.
	DropResponse bool
	// Duration ends the fault automatically unless it is zero.
	Duration time.Duration
	// Times is the number of affected requests on each broker. The default is
	// 1, or all requests with Hold.
	Times int
	// Topic and ClientID narrow the selection unless they are empty.
	Topic, ClientID string
}

// BrokerZero names the broker with ID 0 in a [NetworkFault], where 0 means that
// a field isn't set. Methods such as [Kafka.KillBroker] accept it too, as well as 0.
const BrokerZero = math.MinInt32

// NetworkFault disconnects a broker or adds latency. Set CutOff or Latency.
type NetworkFault struct {
	// CutOff is the ID of a broker to disconnect from the other brokers.
	// For ID 0, use [BrokerZero].
	CutOff int
	// FromClients disconnects that broker from clients as well.
	FromClients bool
	// Latency delays everything that the brokers send.
	Latency time.Duration
	// Broker limits the latency to one broker. For ID 0, use [BrokerZero].
	Broker int
	// Duration ends the fault automatically unless it is zero.
	Duration time.Duration
}

// Fault is an injected fault. It lasts until [Fault.End], [Kafka.Revert] or
// [Kafka.Rollback].
type Fault struct {
	process *process
	id      int
}

// FailRequests fails, delays or holds requests, to test how a client retries.
// Without a Topic or ClientID, it also hits [Kafka.Produce] and [Kafka.Records].
func (k *Kafka) FailRequests(t testing.TB, fault RequestFault) *Fault {
	t.Helper()
	options := object{"api": fault.API}
	setUnlessZero(options, "error", fault.Error)
	setUnlessZero(options, "delayMs", fault.Delay.Milliseconds())
	setUnlessZero(options, "hold", fault.Hold)
	setUnlessZero(options, "dropResponse", fault.DropResponse)
	setUnlessZero(options, "forMs", fault.Duration.Milliseconds())
	setUnlessZero(options, "times", fault.Times)
	setUnlessZero(options, "topic", fault.Topic)
	setUnlessZero(options, "client", fault.ClientID)
	return k.inject(t, options)
}

// DisconnectClient closes the connections with this client ID, and returns
// their number. The client can reconnect immediately.
func (k *Kafka) DisconnectClient(t testing.TB, clientID string) int {
	t.Helper()
	return k.inject(t, object{"disconnect": clientID}).Hits(t)
}

// FailNetwork disconnects a broker or adds latency.
func (k *Kafka) FailNetwork(t testing.TB, fault NetworkFault) *Fault {
	t.Helper()
	if (fault.CutOff == 0) == (fault.Latency == 0) {
		t.Fatalf("jackdaw: a NetworkFault requires either CutOff or Latency")
	}
	options := object{}
	setBroker(options, "cutOff", fault.CutOff)
	setUnlessZero(options, "slowMs", fault.Latency.Milliseconds())
	setBroker(options, "broker", fault.Broker)
	setUnlessZero(options, "forMs", fault.Duration.Milliseconds())
	if fault.FromClients {
		options["from"] = "everybody"
	}
	return k.inject(t, options)
}

func (k *Kafka) inject(t testing.TB, options object) *Fault {
	t.Helper()
	var response struct{ Failure int }
	k.check(t, k.process.call("fail", options, &response))
	return &Fault{process: k.process, id: response.Failure}
}

// Hits returns the number of requests that the fault has affected, also after
// it has ended.
func (f *Fault) Hits(t testing.TB) int {
	t.Helper()
	var response struct{ Hits int }
	check(t, f.process.call("hits", object{"failure": f.id}, &response))
	return response.Hits
}

// Held returns the number of requests that the fault is holding now.
func (f *Fault) Held(t testing.TB) int {
	t.Helper()
	var response struct{ Held int }
	check(t, f.process.call("held", object{"failure": f.id}, &response))
	return response.Held
}

// End ends the fault.
func (f *Fault) End(t testing.TB) {
	t.Helper()
	check(t, f.process.call("endFailures", object{"failure": f.id}, nil))
}

// KillBroker ends a broker as a crash would.
func (k *Kafka) KillBroker(t testing.TB, id int) {
	t.Helper()
	k.controlBroker(t, "kill", id)
}

// StopBroker shuts a broker down gracefully.
func (k *Kafka) StopBroker(t testing.TB, id int) {
	t.Helper()
	k.controlBroker(t, "stop", id)
}

// StartBroker starts a killed or stopped broker on its previous port.
func (k *Kafka) StartBroker(t testing.TB, id int) {
	t.Helper()
	k.controlBroker(t, "start", id)
}

// PauseBroker makes a broker hang: it keeps its connections, but doesn't respond.
func (k *Kafka) PauseBroker(t testing.TB, id int) {
	t.Helper()
	k.controlBroker(t, "pause", id)
}

// ResumeBroker lets a paused broker continue.
func (k *Kafka) ResumeBroker(t testing.TB, id int) {
	t.Helper()
	k.controlBroker(t, "resume", id)
}

func (k *Kafka) controlBroker(t testing.TB, command string, id int) {
	t.Helper()
	k.check(t, k.process.call(command, object{"brokers": []int{resolveBroker(id)}}, nil))
}

func setBroker(options object, name string, id int) {
	if id != 0 {
		options[name] = resolveBroker(id)
	}
}

func resolveBroker(id int) int {
	if id == BrokerZero {
		return 0
	}
	return id
}

func setUnlessZero[T comparable](options object, name string, value T) {
	var zero T
	if value != zero {
		options[name] = value
	}
}
