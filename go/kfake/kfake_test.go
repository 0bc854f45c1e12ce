// Package kfake_test runs the everyday commands against franz-go's kfake, which shares the protocol
// with Apache Kafka but none of its internals. It's a module of its own, so that the library has no
// dependencies.
package kfake_test

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
)

// A step is a line of shell, which must succeed, and a pattern for its standard output.
type step struct{ line, output string }

// Each scenario starts with a topic "orders", whose partition n has the records pn-r0 and pn-r1.
var scenarios = map[string][]step{
	"topics": {
		{`jackdaw topics --list`, `^orders\n$`},
		{`jackdaw topics describe orders`, `PartitionCount: 3`},
		{`jackdaw topics --alter --topic orders --partitions 4`, ``},
		{`jackdaw get-offsets --topic orders`, `^orders:0:2\norders:1:2\norders:2:2\norders:3:0\n$`},
		{`jackdaw configs --alter --topic orders --add-config retention.ms=123456789`, `Completed`},
		{`jackdaw configs --describe --topic orders`, `retention.ms=123456789`},
		{`jackdaw export`, `(?s)orders:\s+partitions: 4.*retention.ms`},
		{`jackdaw topics --delete --topic orders && jackdaw topics --list`, `^\s*$`},
	},
	"records": {
		{`jackdaw consume orders --output plain -e | sort`, `^p0-r0\np0-r1\np1-r0\np1-r1\np2-r0\np2-r1\n$`},
		{`jackdaw consume orders --output plain --partition 1 --tail 1`, `^p1-r1\n$`},
		{`jackdaw consume orders --output plain --from 1h --to end | wc -l`, `^\s*6\n$`},
		{`jackdaw find orders p2-r1`, `p2-r1`},
		{`seq -f %0199g 20000 | jackdaw produce orders --compression-codec gzip`, ``},
		{`jackdaw consume orders --output plain -e | sort -u | wc -l`, `^\s*20006\n$`},
	},
	"a new group": {
		{`jackdaw consume orders --output plain -e --group billing --from-beginning | wc -l`, `^\s*6\n$`},
		{`jackdaw produce orders late --partition 1`, ``},
		{`jackdaw groups list`, `billing`},
		{`jackdaw lag billing --json`, `"totalLag":1\b`},
		{`jackdaw lag`, `billing`},
		{`jackdaw lag --max-lag 1 2>&1`, `couldn't confirm that every group was listed`},
		{`jackdaw top`, `billing`},
		{`jackdaw why billing || test $? = 1`, `has no active members`},
		{`jackdaw consume orders --output plain -e --group billing`, `^late\n$`},
		{`jackdaw groups delete billing`, `successful`},
		{`! jackdaw lag billing 2>&1`, `not exist`},
	},
	"resetting offsets": {
		{`jackdaw groups reset audit --topic orders --to-offset 1 --execute`, `audit`},
		{`jackdaw consumer-groups --describe --group audit`, `(?s)(orders +\d +1 +2 +1 .*){3}`},
		{`jackdaw consume orders --output plain -e --group audit | sort`, `^p0-r1\np1-r1\np2-r1\n$`},
	},
	"scripts for Kafka": {
		{`echo late | kafka console-producer --topic orders`, ``},
		{`kafka console-consumer --topic orders --group classic --from-beginning --max-messages 7 --timeout-ms 60000`, `late`},
		{`kafka console-consumer --topic orders --group modern --from-beginning --max-messages 7 --timeout-ms 60000 --command-property group.protocol=consumer`, `late`},
		{`kafka consumer-groups --list | sort`, `^classic\nmodern\n$`},
		{`kafka consumer-groups --describe --all-groups`, `(?s)classic +orders.*modern +orders`},
	},
}

// With --bootstrap-server and no terminal, a tool imitates Kafka's. With -b, it doesn't.
const prelude = `
jackdaw() { "$JACKDAW_BIN" "$@" -b "$B"; }
kafka() { "$JACKDAW_BIN" "$@" --bootstrap-server "$B"; }
`

var setUp = []step{
	{`jackdaw topics create orders -p 3`, `Created`},
	{`for p in 0 1 2; do printf 'p%s-r%s\n' $p 0 $p 1 | jackdaw produce orders --partition $p; done`, ``},
}

func TestEverydayCommands(t *testing.T) {
	for name, steps := range scenarios {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster, err := kfake.NewCluster(kfake.NumBrokers(3))
			if err != nil {
				t.Fatal(err)
			}
			defer cluster.Close()
			address, home := cluster.ListenAddrs()[0], t.TempDir()
			env := append(os.Environ(),
				"B="+address, "JACKDAW_NO_START=1",
				"JACKDAW_BIN="+cmp.Or(os.Getenv("JACKDAW_BIN"), "../../bin/jackdaw"),
				"JACKDAW_HOME="+home, "XDG_CONFIG_HOME="+home, "XDG_STATE_HOME="+home)
			for _, step := range append(setUp, steps...) {
				run(t, env, step)
			}
		})
	}
}

func run(t *testing.T, env []string, step step) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	script := prelude + step.line
	command := exec.CommandContext(ctx, "bash", "-e", "-o", "pipefail", "-c", script)
	var stderr strings.Builder
	command.Env, command.Stderr, command.WaitDelay = env, &stderr, time.Second
	stdout, err := command.Output()
	if err != nil || !regexp.MustCompile(step.output).Match(stdout) {
		t.Fatalf("$ %s\nerror: %v, expected output: %s\n%s--- stderr\n%s", step.line, err, step.output, stdout, &stderr)
	}
}
