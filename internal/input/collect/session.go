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
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// One connection carries a whole session:
//
//	target: the line "lastwrite-target SYSTEM MACHINE", after whatever a login prints
//	here:   the size of the program in a line, and the program
//	agent:  the line "lastwrite-agent"
//	here:   the request in a line; names and paths never pass through a shell
//	agent:  a compressed tar stream: for each node its header, its bundle and its files; then the end entry
//
// The agent deletes its own file once it has the request; until then the script would.
// Standard input stays open. When it closes the agent stops.
const (
	targetGreeting = "lastwrite-target"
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
	lines := lists.Where(strings.Split(bootstrapSource, "\n"), func(l string) bool { return !strings.HasPrefix(l, "#") })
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

	session, end := context.WithCancel(ctx)
	defer end()
	cmd := exec.CommandContext(session, argv[0], argv[1:]...)
	var stderr tail
	cmd.Stderr, cmd.WaitDelay = &stderr, cleanupTime
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	cmd.Cancel = stdin.Close
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	req := t.request
	req.Name, req.Data, req.AllData, req.RemoveProgram = t.record.Name, o.Data, o.AllData, true
	req.CheckPages = o.CheckPages
	if t.inspect != nil {
		req.Container = t.inspect(ctx)
	}
	output := bufio.NewReader(stdout)
	_, _ = output.Peek(1) // startAgent reports a failure
	loggedIn()
	if err = startAgent(stdin, output, o.Programs, req); err == nil {
		nodes, err = t.receive(output, dir, o.Data || o.AllData)
	}
	end()
	go func() { _, _ = io.Copy(io.Discard, stdout) }() // an agent that is blocked in a write cannot end
	_ = cmd.Wait()                                     // the end entry tells the outcome
	if errors.Is(err, errConnection) {
		select { // Ctrl-C may reach the client before this process, and is no failure of the target
		case <-ctx.Done():
		case <-time.After(signalDelay):
		}
		return nil, t.explain(stderr.lastLines(), err)
	}
	return nodes, err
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

// startAgent sends the program and the request.
func startAgent(w io.Writer, r *bufio.Reader, programs []string, req request) error {
	platform, err := awaitLine(r, targetGreeting)
	if err != nil {
		return err
	}
	program, err := openProgram(programs, platform)
	if err != nil {
		return err
	}
	defer program.Close()
	req.Program = program.Name()
	info, err := program.Stat()
	if err != nil {
		return err
	}
	if _, err := io.Copy(w, io.MultiReader(strings.NewReader(fmt.Sprintln(info.Size())), program)); err != nil {
		return errConnection
	}
	if _, err := awaitLine(r, agentGreeting); err != nil {
		if isDynamic(program) {
			return errors.Join(err, errDynamic)
		}
		return err
	}
	if json.NewEncoder(w).Encode(req) != nil {
		return errConnection
	}
	return nil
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

// receive reads the agent's answer.
func (t *Target) receive(r io.Reader, dir string, withData bool) (nodes []Node, err error) {
	z, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	defer z.Close()
	in := tar.NewReader(z)
	h, err := in.Next()
	for err == nil && h.Name == nodeEntry {
		var n Node
		if json.NewDecoder(io.LimitReader(in, maxText)).Decode(&n) != nil {
			return nil, errConnection
		}
		n.Data, n.Host = withData, t.request.Host
		nodes = append(nodes, n)
		if err := checkNames(nodes); err != nil {
			return nil, err
		}
		if h, err = receiveNode(in, dir, n); err != nil {
			return nil, err
		}
	}
	if err != nil || h.Name != endEntry {
		return nil, errConnection
	}
	text, err := io.ReadAll(io.LimitReader(in, maxText))
	switch {
	case err != nil:
		return nil, errConnection
	case len(text) > 0:
		return nil, errors.New(string(text))
	case len(nodes) == 0:
		return nil, errors.New("no data directory was found; name it with --path DIR")
	}
	return nodes, nil
}

// receiveNode writes the bundle and the files of a node, and returns the header of the next entry.
func receiveNode(in *tar.Reader, dir string, n Node) (next *tar.Header, err error) {
	if h, err := in.Next(); err != nil || h.Name != bundleEntry || h.Size > maxBundle {
		return nil, errConnection
	}
	err = createFile(filepath.Join(dir, n.BundleFile()), func(f *os.File) error { _, err := io.Copy(f, in); return err })
	if err != nil {
		return nil, err
	}
	if next, err = in.Next(); err != nil {
		return nil, errConnection
	}
	if !n.Data {
		return next, nil
	}
	err = createFile(filepath.Join(dir, n.DataFile()), func(f *os.File) error {
		z, err := zstd.NewWriter(f, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
		if err != nil {
			return err
		}
		out := tar.NewWriter(z)
		next, err = copyFiles(out, in, next)
		return errors.Join(err, out.Close(), z.Close())
	})
	return next, err
}

// copyFiles copies the entries of a node's files, from h on, and returns the header after them.
func copyFiles(out *tar.Writer, in *tar.Reader, h *tar.Header) (*tar.Header, error) {
	for {
		name, isFile := strings.CutPrefix(h.Name, filePrefix)
		if !isFile {
			return h, nil
		}
		if !fs.ValidPath(name) || h.Typeflag != tar.TypeReg && h.Typeflag != tar.TypeDir {
			return nil, fmt.Errorf("the target sent the invalid file %q", name)
		}
		if err := out.WriteHeader(&tar.Header{Typeflag: h.Typeflag, Name: name, Size: h.Size, Mode: h.Mode, ModTime: h.ModTime}); err != nil {
			return nil, err
		}
		if _, err := io.Copy(out, in); err != nil {
			return nil, fmt.Errorf("copying %s: %w", name, err)
		}
		var err error
		if h, err = in.Next(); err != nil {
			return nil, errConnection
		}
	}
}

// A tail keeps the end of what is written to it.
type tail struct{ text []byte }

func (t *tail) Write(p []byte) (int, error) {
	t.text = append(t.text, p...)
	t.text = t.text[max(0, len(t.text)-maxText):]
	return len(p), nil
}

// lastLines returns the last two lines as one. A login banner comes before them.
func (t *tail) lastLines() string {
	lines := strings.FieldsFunc(string(t.text), func(r rune) bool { return r == '\n' || r == '\r' })
	return strings.Join(lines[max(0, len(lines)-2):], " ")
}

// runClient runs a client to its end and returns its standard output.
func runClient(ctx context.Context, stdin []byte, argv ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	var stderr tail
	cmd.Stdin, cmd.Stderr, cmd.WaitDelay = bytes.NewReader(stdin), &stderr, time.Second
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %s", argv[0], cmp.Or(stderr.lastLines(), err.Error()))
	}
	return out, nil
}

// queryClient decodes the JSON that a client prints.
func queryClient(ctx context.Context, result any, argv ...string) error {
	out, err := runClient(ctx, nil, argv...)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(out, result); err != nil {
		return fmt.Errorf("the answer of %s is not the expected JSON: %w", argv[0], err)
	}
	return nil
}
