package collect

import (
	"archive/tar"
	"bufio"
	"bytes"
	"cmp"
	"context"
	_ "embed" // for the bootstrap script
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// One connection carries a whole session:
//
//	target: the line "lastwrite-target SYSTEM MACHINE gzip|plain [DIGEST]", after whatever a login prints
//	here:   the size of the program in a line, followed by "installed" if it has that digest
//	target: the line "lastwrite-ready installed"; or else "lastwrite-ready", while the program is incomplete
//	here:   the line "gzip|plain LENGTH", and that piece of the program
//	agent:  the line "lastwrite-agent"
//	here:   the request in a line; names and paths never pass through a shell
//	agent:  a compressed tar stream: for each node its header, its bundle and its files; then the end entry
//
// If the request says so, a second one may follow, and the stream continues with its answer.
// An agent that was sent deletes its own file once it has the request; until then the script would.
// Standard input stays open. When it closes the agent stops.
const (
	targetGreeting = "lastwrite-target"
	readyGreeting  = "lastwrite-ready"
	agentGreeting  = "lastwrite-agent"

	nodeEntry   = "node"
	bundleEntry = "bundle"
	filePrefix  = "files/"
	endEntry    = "end" // holds the agent's error, if any

	maxBundle = 1 << 30
	maxText   = 64 << 10
)

// cleanupTime is how long a target gets to remove the program after the session.
const cleanupTime = 10 * time.Second

const signalDelay = 100 * time.Millisecond

//go:embed bootstrap.sh
var bootstrapSource string

// bootstrapScript returns the script as one line without comments.
func bootstrapScript() string {
	lines := lists.Where(strings.Split(bootstrapSource, "\n"), func(l string) bool { return !strings.HasPrefix(strings.TrimSpace(l), "#") })
	return strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
}

var (
	errLogin   = errors.New("cannot log in")
	errDynamic = errors.New("this lastwrite is linked dynamically, and the target may lack its C library. " +
		"Install a static one: CGO_ENABLED=0 go install github.com/lastwrite/lastwrite/cmd/lastwrite@latest")
	errLeftBehind = errors.New("could not be removed")
)

// collect writes the files of the target's nodes into dir. It waits only briefly for a host that is off.
func (t *Target) collect(ctx context.Context, dir string, o Options, prompts bool) ([]Node, error) {
	nodes, err := t.runSession(ctx, dir, o, prompts)
	if errors.Is(err, errSlowHost) {
		t.isPatient = true
		return t.runSession(ctx, dir, o, prompts)
	}
	return nodes, err
}

func (t *Target) runSession(ctx context.Context, dir string, o Options, prompts bool) (nodes []Node, err error) {
	argv, release, err := t.connect(ctx, prompts)
	if release != nil {
		defer func() { err = errors.Join(err, release()) }()
	}
	if err != nil {
		return nil, err
	}
	loggedIn := func() {}
	if prompts || o.Prompts && t.record.Transport == SSH && usesJumpHost(ctx, t.record.Address) {
		t.isPatient = true // the timeout includes the time to type a jump host's password
		o.login.Lock()
		resume := o.Meter.Pause()
		loggedIn = sync.OnceFunc(func() {
			resume()
			o.login.Unlock()
		})
		defer loggedIn()
	}
	if t.record.Transport == SSH {
		argv = withConnectTimeout(argv, t.isPatient)
	}

	s, err := startSession(ctx, argv)
	if err != nil {
		return nil, err
	}
	s.request = t.requestFor(ctx, o)
	_, _ = s.output.Peek(1) // startAgent reports a failure
	loggedIn()

	if err = s.startAgent(o.programs, t.upload); err == nil {
		nodes, err = t.ask(s, dir)
	}
	if err == nil && s.request.KeepsOpen {
		t.open = s
		return nodes, nil
	}
	return nodes, t.end(ctx, s, err)
}

func (t *Target) requestFor(ctx context.Context, o Options) request {
	req := t.request
	req.Name, req.Data, req.AllData, req.CheckPages = t.record.Name, o.Data, o.AllData, o.CheckPages
	req.KeepsOpen = o.WantsData != nil && t.record.Transport == SSH && !o.Data && !o.AllData
	if t.inspect != nil {
		req.Container = t.inspect(ctx)
	}
	return req
}

// A session is a running client, with the bootstrap script or the agent at its other end.
type session struct {
	cmd    *exec.Cmd
	cancel context.CancelFunc
	stdin  io.Writer
	stdout io.Reader
	output *bufio.Reader // of stdout
	stderr tail

	request request
	decoder *zstd.Decoder // nil until the agent runs
	replies *tar.Reader
}

func startSession(ctx context.Context, argv []string) (s *session, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		if err != nil {
			cancel()
		}
	}()

	s = &session{cmd: exec.CommandContext(ctx, argv[0], argv[1:]...), cancel: cancel}
	s.cmd.Stderr, s.cmd.WaitDelay = &s.stderr, cleanupTime
	stdin, err := s.cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	if s.stdout, err = s.cmd.StdoutPipe(); err != nil {
		return nil, err
	}
	s.stdin, s.output, s.cmd.Cancel = stdin, bufio.NewReader(s.stdout), stdin.Close
	return s, s.cmd.Start()
}

// startAgent sends the program, unless the target has it.
func (s *session) startAgent(programs *programSet, u *upload) error {
	greeting, err := awaitLine(s.output, targetGreeting)
	if err != nil {
		return err
	}
	offered := parseOffer(greeting)
	p, err := programs.programFor(offered)
	if err != nil {
		return err
	}

	isInstalled, err := u.send(s.stdin, s.output, p, offered)
	if err != nil {
		return err
	}
	s.request.Program, s.request.RemoveProgram = p.file.Name(), !isInstalled

	if _, err := awaitLine(s.output, agentGreeting); err != nil {
		if p.isDynamic {
			return errors.Join(err, errDynamic)
		}
		return err
	}

	if s.decoder, err = zstd.NewReader(s.output, zstd.WithDecoderConcurrency(1)); err != nil {
		return err
	}
	s.replies = tar.NewReader(s.decoder)
	return nil
}

// ask sends the session's request, and writes the answer into dir.
func (t *Target) ask(s *session, dir string) ([]Node, error) {
	if json.NewEncoder(s.stdin).Encode(s.request) != nil {
		return nil, errConnection
	}
	return t.receive(s.replies, dir, s.request.Data || s.request.AllData)
}

// end closes a session, and explains its failure.
func (t *Target) end(ctx context.Context, s *session, failure error) error {
	if s.decoder != nil {
		s.decoder.Close()
	}
	s.cancel()
	go func() { _, _ = io.Copy(io.Discard, s.stdout) }() // an agent that is blocked in a write cannot end
	_ = s.cmd.Wait()                                     // the end entry tells the outcome
	if !errors.Is(failure, errConnection) {
		return failure
	}

	select { // Ctrl-C may reach the client before this process, and is no failure of the target
	case <-ctx.Done():
	case <-time.After(signalDelay):
	}
	return t.explain(s.stderr.lastLines(), failure)
}

var errConnection = errors.New("the connection ended early")

// explain words a broken session with the last lines of the client's standard error.
func (t *Target) explain(stderr string, err error) error {
	denied := strings.Contains(stderr, "Permission denied (") || strings.Contains(stderr, "Host key verification failed")
	if t.record.Transport == SSH && denied {
		return fmt.Errorf("%w: %s", errLogin, stderr)
	}
	if t.record.Transport == SSH && !t.isPatient && lateGreeting.MatchString(stderr) {
		return errSlowHost
	}
	if errors.Is(err, errDynamic) {
		return fmt.Errorf("%s; %w", cmp.Or(stderr, errConnection.Error()), errDynamic)
	}
	return errors.New(cmp.Or(stderr, err.Error()))
}

// awaitLine skips to the line that starts with a greeting, and returns the rest of it.
func awaitLine(r *bufio.Reader, greeting string) (string, error) {
	for skipped := 0; skipped < maxText; {
		line, err := r.ReadSlice('\n')
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return "", errConnection
		}
		if rest, ok := bytes.CutPrefix(line, []byte(greeting)); ok {
			return strings.TrimSpace(string(rest)), nil
		}
		skipped += len(line)
	}
	return "", errors.New("the login prints other output and does not run the command")
}
