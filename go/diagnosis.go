package jackdaw

import (
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
)

// watchedTest is a running test that uses the cluster.
type watchedTest struct {
	name string
	// awaited is the topic of the last read that timed out.
	awaited atomic.Pointer[string]
	// diagnosed is set once this test or one of its subtests has logged the findings.
	diagnosed atomic.Bool
}

// WhyOnFailure logs the findings of "jackdaw why" if this test fails, before
// the next test can reset the cluster. Every other method that takes a test
// does so too, so only a test that calls none of them needs this one.
func (k *Kafka) WhyOnFailure(t testing.TB) {
	t.Helper()
	k.watch(t)
}

func (k *Kafka) watch(t testing.TB) *watchedTest {
	t.Helper()
	var key any = t
	if !reflect.ValueOf(t).Comparable() {
		key = t.Name()
	}
	value, isKnown := k.tests.LoadOrStore(key, &watchedTest{name: t.Name()})
	test := value.(*watchedTest)
	if !isKnown {
		t.Cleanup(func() {
			t.Helper()
			k.logFailure(t, test)
			k.tests.Delete(key)
		})
	}
	return test
}

func (k *Kafka) logFailure(t testing.TB, test *watchedTest) {
	t.Helper()
	if !t.Failed() || !k.process.isRunning() || test.diagnosed.Swap(true) {
		return
	}
	// The parents fail with this test, but end when the cluster has another state.
	k.tests.Range(func(_, value any) bool {
		if other := value.(*watchedTest); strings.HasPrefix(test.name, other.name+"/") {
			other.diagnosed.Store(true)
		}
		return true
	})
	topic := ""
	if awaited := test.awaited.Load(); awaited != nil {
		topic = *awaited
	}
	findings, err := k.diagnose(topic)
	if err != nil {
		findings = err.Error()
	}
	t.Log(strings.TrimSpace("jackdaw why "+topic) + ":\n" + findings)
}

// Why returns the output of "jackdaw why", which diagnoses why records aren't
// arriving. With an empty name, it checks the whole cluster.
func (k *Kafka) Why(t testing.TB, topicOrGroup string) string {
	t.Helper()
	findings, err := k.diagnose(topicOrGroup)
	k.check(t, err)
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
