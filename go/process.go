package jackdaw

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"
)

const (
	exitTimeout      = 10 * time.Second
	diagnosisTimeout = 30 * time.Second
	installHint      = `To install it, run "npm ci && npm run build && npm install --global ." in a clone of Jackdaw, ` +
		"or unpack its archive and set JACKDAW_BIN to the path of bin/jackdaw"
)

const npmPackage = "jackdaw"

const warningPrefix = "jackdaw: warning: "

// warningLines don't explain why the process has ended.
var warningLines = regexp.MustCompile("(?m)^" + warningPrefix + ".*")

// object is a JSON object in a request.
type object = map[string]any

// commandError is the response to a command that failed.
type commandError struct {
	Message string `json:"error"`
	// Code is Kafka's name for the error, if it has one.
	Code string
}

func (e *commandError) Error() string { return e.Message }

// process is a running "jackdaw start --attached". It ends when its standard
// input closes, which the operating system does however this program ends.
type process struct {
	// program is the executable, followed by the arguments that make it the jackdaw command.
	program []string
	command *exec.Cmd
	input   io.WriteCloser
	stderr  bytes.Buffer

	// exited is closed after exitErr is set.
	exited  chan struct{}
	exitErr error

	mutex   sync.Mutex
	lastID  int
	pending map[int]chan []byte
}

// startProcess decodes the first line of output into introduction.
func startProcess(arguments []string, introduction any) (*process, error) {
	program, err := findProgram()
	if err != nil {
		return nil, err
	}
	// The first line has no ID.
	firstLine := make(chan []byte, 1)
	p := &process{exited: make(chan struct{}), pending: map[int]chan []byte{0: firstLine}}
	p.program = expandBatchFile(program)
	p.command = exec.Command(p.program[0], p.arguments(append([]string{"start", "--attached"}, arguments...))...)
	// Node options are meant for the project's own programs, such as a debugger's hooks.
	p.command.Env = append(os.Environ(), "NODE_OPTIONS=", "FORCE_COLOR=0")
	p.command.Stderr = &p.stderr
	p.command.WaitDelay = exitTimeout
	if p.input, err = p.command.StdinPipe(); err != nil {
		return nil, err
	}
	output, err := p.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := p.command.Start(); err != nil {
		return nil, err
	}
	go p.readResponses(bufio.NewReader(output))
	if err := p.await(firstLine, introduction); err != nil {
		p.close()
		return nil, err
	}
	return p, nil
}

func findProgram() (string, error) {
	name, problem := os.Getenv("JACKDAW_BIN"), "JACKDAW_BIN doesn't name the jackdaw command"
	if name == "" {
		name, problem = "jackdaw", "the jackdaw command isn't on the PATH"
	}
	path, err := exec.LookPath(name)
	if err != nil {
		return "", fmt.Errorf("%s (%w). %s", problem, err, installHint)
	}
	// A test may change its working directory.
	return filepath.Abs(path)
}

// expandBatchFile returns what the jackdaw.cmd of the zip or of npm would run on Windows. Going
// through cmd.exe would break arguments that contain quotes or "&".
func expandBatchFile(path string) []string {
	if !strings.EqualFold(filepath.Ext(path), ".cmd") {
		return []string{path}
	}
	bin := filepath.Dir(path)
	candidates := [][]string{
		{filepath.Join(bin, "../lib/node.exe"), filepath.Join(bin, "../lib/dist/jackdaw.cjs")},
	}
	// The package may be installed under the alias "jackdaw".
	for _, name := range []string{npmPackage, "jackdaw"} {
		for _, modules := range []string{"node_modules", ".."} {
			candidates = append(candidates, []string{"node", filepath.Join(bin, modules, name, "dist/jackdaw.cjs")})
		}
	}
	for _, words := range candidates {
		if _, err := os.Stat(words[1]); err == nil {
			return words
		}
	}
	return []string{path}
}

func (p *process) arguments(words []string) []string {
	return append(append([]string{}, p.program[1:]...), words...)
}

func (p *process) readResponses(output *bufio.Reader) {
	defer close(p.exited)
	var garbled error
	for {
		line, err := output.ReadBytes('\n')
		if err != nil {
			break
		}
		var response struct{ ID int }
		if json.Unmarshal(line, &response) != nil {
			garbled = fmt.Errorf("expected JSON from %s, but got %q", p.command.Path, line)
			_ = p.command.Process.Kill()
			break
		}
		p.mutex.Lock()
		if waiting, ok := p.pending[response.ID]; ok {
			waiting <- line
			delete(p.pending, response.ID)
		}
		p.mutex.Unlock()
	}
	err := p.command.Wait()
	message := warningLines.ReplaceAllString(p.stderr.String(), "")
	message = strings.TrimPrefix(strings.TrimSpace(message), "jackdaw start: ")
	switch {
	case garbled != nil:
		p.exitErr = garbled
	case err == nil:
		p.exitErr = errors.New("the cluster is closed")
	case message != "":
		p.exitErr = errors.New(message)
	default:
		p.exitErr = fmt.Errorf("the cluster has exited: %w", err)
	}
}

// call sends a command, and decodes its response into result unless that is nil.
func (p *process) call(command string, options object, result any) error {
	response := make(chan []byte, 1)
	p.mutex.Lock()
	p.lastID++
	request := object{"id": p.lastID, "command": command}
	p.pending[p.lastID] = response
	p.mutex.Unlock()

	maps.Copy(request, options)
	line, err := json.Marshal(request)
	if err != nil {
		return err
	}
	// Writes to a file don't interleave. If this one fails, await reports why.
	_, _ = p.input.Write(append(line, '\n'))
	return p.await(response, result)
}

func (p *process) await(response <-chan []byte, result any) error {
	select {
	case <-p.exited:
		return p.exitErr
	case line := <-response:
		failure := &commandError{}
		if err := json.Unmarshal(line, failure); err != nil {
			return err
		}
		switch {
		case failure.Code == "EXISTING_CLUSTER":
			return fmt.Errorf("%w: %w", ErrExistingCluster, failure)
		case failure.Message != "":
			return failure
		case result == nil:
			return nil
		}
		return json.Unmarshal(line, result)
	}
}

// capture runs another jackdaw command, and returns its output.
func (p *process) capture(arguments []string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), diagnosisTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, p.command.Path, p.arguments(arguments)...)
	command.Env = p.command.Env
	command.WaitDelay = exitTimeout
	output, err := command.CombinedOutput()
	// "jackdaw why" exits with 1 when it has found a cause.
	if err != nil && command.ProcessState.ExitCode() != 1 {
		return "", fmt.Errorf("jackdaw %s failed: %w\n%s", arguments[0], err, output)
	}
	return strings.TrimSpace(string(output)), nil
}

func (p *process) isRunning() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

func (p *process) close() {
	_ = p.input.Close()
	select {
	case <-p.exited:
	case <-time.After(exitTimeout):
		// The brokers notice this, and clean up by themselves.
		_ = p.command.Process.Kill()
	}
}
