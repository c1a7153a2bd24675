package testhost

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Link is the line between an operator's machine and the switch. The zero value is a cable without a delay or a limit.
type Link struct {
	RoundTrip     time.Duration
	BitsPerSecond int64 // in each direction, for all connections together
}

// A Workstation is a network namespace on the main bridge. Programs of this machine reach the hosts from it, and nothing else.
type Workstation struct {
	process pidFile
	ends    []io.Closer // of a slow link
}

const (
	workstationPort = "workstation"
	maxQueueTime    = 200 * time.Millisecond // a router drops the frames that would wait longer
	maxFrame        = 1514
	framesInFlight  = 4096
)

// Attach connects a new workstation with these addresses to the switch. The caller closes it, also after an error.
func (n *Network) Attach(ctx context.Context, link Link, addresses ...string) (*Workstation, error) {
	w := &Workstation{process: pidFile(filepath.Join(n.Dir, "workstation.pid"))}
	if err := startSwitch(w.process); err != nil {
		return w, err
	}

	// The kernel removes the port of an earlier workstation in its own time.
	_ = n.configureSwitch(ctx, "link delete dev "+workstationPort)
	if err := w.lay(ctx, n, link); err != nil {
		return w, err
	}
	if err := n.configureSwitch(ctx, "link set dev "+workstationPort+" master "+mainBridge+" up"); err != nil {
		return w, err
	}

	commands := "link set eth0 up\n"
	for _, address := range addresses {
		commands += "address add " + address + "/24 dev eth0\n"
	}
	argv := slices.Concat(w.Enter(), []string{"ip", "-batch", "-"})
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Stdin = strings.NewReader(commands)
	return w, runQuietly(cmd)
}

// lay creates both ends of the link. Not every kernel has netem, so this process carries the frames of a slow one.
func (w *Workstation) lay(ctx context.Context, n *Network, link Link) error {
	pid, _ := w.process.lookup() // the next step fails without it
	if link == (Link{}) {
		return n.configureSwitch(ctx, fmt.Sprintf("link add %s type veth peer name eth0 netns %d", workstationPort, pid))
	}

	near, err := openTap(pid, "eth0")
	if err != nil {
		return err
	}
	w.ends = append(w.ends, near)

	switchPID, _ := n.switchProcess().lookup()
	far, err := openTap(switchPID, workstationPort)
	if err != nil {
		return err
	}
	w.ends = append(w.ends, far)

	go link.carry(near, far)
	go link.carry(far, near)
	return nil
}

// carry copies frames in one direction until its source is closed.
func (l Link) carry(from io.Reader, to io.Writer) {
	type frame struct {
		data    []byte
		arrival time.Time
	}
	line := make(chan frame, framesInFlight)
	defer close(line)
	go func() {
		for f := range line {
			time.Sleep(time.Until(f.arrival))
			_, _ = to.Write(f.data) // a port that is down loses it
		}
	}()

	var idleAt time.Time
	for {
		data := make([]byte, maxFrame)
		size, err := from.Read(data)
		if err != nil {
			return
		}

		now := time.Now()
		if idleAt.Sub(now) > maxQueueTime {
			continue
		}
		if idleAt.Before(now) {
			idleAt = now
		}
		if l.BitsPerSecond > 0 {
			idleAt = idleAt.Add(time.Duration(size) * 8 * time.Second / time.Duration(l.BitsPerSecond))
		}
		line <- frame{data[:size], idleAt.Add(l.RoundTrip / 2)}
	}
}

// Enter returns the words that run a program in the workstation's network.
func (w *Workstation) Enter() []string {
	pid, _ := w.process.lookup() // nsenter refuses 0
	return []string{"nsenter", "--net", "--target", strconv.Itoa(pid)}
}

// Close removes the workstation and its link.
func (w *Workstation) Close() error {
	err := errors.Join(w.process.kill(), os.RemoveAll(string(w.process)))
	for _, end := range w.ends {
		err = errors.Join(err, end.Close())
	}
	return err
}
