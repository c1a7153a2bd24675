// Package hostfacts reads what a Linux host shows about a database server: its unit, journal, processes, sockets and storage.
// It changes nothing and connects only to the server's own local socket.
package hostfacts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/crash"
)

// A Server identifies the server to look at.
type Server struct {
	Product string
	Dir     string // its data directory, absolute
	MovedTo string // the directory that the server is configured to use instead, if any
	PIDs    []int  // of the processes that hold the directory
}

// A Machine is a host.
type Machine struct {
	Root fs.FS
	// Run returns the standard output of a program, also of one that fails.
	Run func(ctx context.Context, argv ...string) ([]byte, error)
}

// Local returns this machine.
func Local() Machine { return Machine{os.DirFS("/"), runProgram} }

// Time limits. All facts are read at the same time.
const (
	auditWait   = 2 * time.Second
	replyWait   = 5 * time.Second // a Raft member without a leader takes all of it
	factWait    = 10 * time.Second
	journalWait = 20 * time.Second
)

type reader struct {
	Machine
	Server
	product
	facts nodestate.Facts
	mutex sync.Mutex // for facts.Unknown
}

// Read returns the facts about a server, and the end of its unit's journal.
func (m Machine) Read(ctx context.Context, s Server) (facts *nodestate.Facts, journal []byte) {
	r := &reader{Machine: m, Server: s, product: products[s.Product]}
	r.selectInstance()
	r.facts.Time, r.facts.UTCOffset = WallClock(time.Now())
	short, cancel := context.WithTimeout(ctx, factWait)
	defer cancel()
	var all sync.WaitGroup
	all.Go(func() {
		defer crash.Exit()
		journal = r.readJournal(ctx)
	})
	all.Go(func() {
		defer crash.Exit()
		r.readKernelLog(short)
	})
	all.Go(func() {
		defer crash.Exit()
		r.readVersion(short)
	})
	written := r.lastRaftWrite()
	r.readBootTime()
	r.readStorage()
	r.readHostName()
	r.readAddresses()
	r.readRoutes()
	r.readProcesses(short, r.readUnit(short))

	rest, cancelRest := context.WithTimeout(ctx, factWait) // a busy server may have used up the first limit
	defer cancelRest()
	r.readCommand(rest)
	r.readHolds()
	r.readUnitFailures(rest)
	r.readPrograms()
	r.checkOptions(rest)
	r.readBootstrapFlags()
	r.readChanges(rest)
	r.readContainerHolds()
	r.readRecords()
	r.watchRaftLog(written)
	all.Wait()
	slices.Sort(r.facts.Unknown)
	return &r.facts, journal
}

// WallClock returns a time as a log prints it, without its zone, and the zone's offset in seconds.
func WallClock(t time.Time) (time.Time, int) {
	_, offset := t.Zone()
	return t.UTC().Add(time.Duration(offset) * time.Second).Truncate(time.Second), offset
}

// failed records an error as the reason why a fact is unknown, and reports whether there was one.
func (r *reader) failed(fact string, err error) bool {
	if err != nil {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		r.facts.Unknown = append(r.facts.Unknown, fact+": "+err.Error())
	}
	return err != nil
}

// readBootTime takes the time of a directory that systemd creates at each boot: sd_booted(3). In a system container,
// the kernel's own boot time is that of another machine.
func (r *reader) readBootTime() {
	if info, err := fs.Stat(r.Root, "run/systemd/system"); err == nil {
		r.facts.Booted, _ = WallClock(info.ModTime())
	}
}

// readHostName leaves the name empty if it cannot be read. The steps then tell the hosts apart by their files.
func (r *reader) readHostName() {
	if name, err := fs.ReadFile(r.Root, "proc/sys/kernel/hostname"); err == nil {
		r.facts.HostName = strings.TrimSpace(string(name))
	}
}

func (r *reader) readAddresses() {
	addresses, err := net.InterfaceAddrs()
	r.failed("addresses", err)
	for _, address := range addresses {
		if network, ok := address.(*net.IPNet); ok && network.IP.IsGlobalUnicast() {
			r.facts.Addresses = append(r.facts.Addresses, network.IP.String())
		}
	}
}

func (r *reader) readVersion(ctx context.Context) {
	if r.versionCommand == nil {
		return
	}
	if out, err := r.Run(ctx, r.versionCommand...); !r.failed("version", err) {
		r.facts.Version = plainValue.FindString(string(bytes.TrimSpace(out)))
	}
}

// runProgram passes on no variable that could hold a password or name another host.
func runProgram(ctx context.Context, argv ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Env, cmd.WaitDelay = []string{"PATH=" + os.Getenv("PATH"), "LC_ALL=C.UTF-8"}, 100*time.Millisecond
	out, err := cmd.Output()
	exit, hasExited := errors.AsType[*exec.ExitError](err)
	switch {
	case err == nil:
		return out, nil
	case ctx.Err() != nil:
		return nil, fmt.Errorf("%s did not answer in time", argv[0])
	case hasExited && len(exit.Stderr) > 0:
		return out, fmt.Errorf("%s: %.120s", argv[0], errorLine(string(exit.Stderr)))
	}
	return out, err
}

// errorLine returns the error of an SQL client, which can follow a warning about TLS, or else the first line.
func errorLine(stderr string) string {
	lines := strings.Split(stderr, "\n")
	at := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "ERROR ") })
	return lines[max(at, 0)]
}
