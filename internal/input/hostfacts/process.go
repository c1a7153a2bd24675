package hostfacts

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func (r *reader) isServer(p process) bool { return slices.Contains(r.programs, p.name) }

// readProcesses looks at the sockets of the server and of its helpers.
func (r *reader) readProcesses(ctx context.Context, mainPID int) {
	all := r.listProcesses()
	family := r.serverAndHelpers(all, mainPID)
	owners := map[string]process{} // by the inode of a socket; a helper inherits those of the server
	for _, p := range slices.Backward(family) {
		inodes, err := r.socketInodes(p.pid)
		if errors.Is(err, fs.ErrPermission) && r.isServer(p) {
			r.failed("sockets of the server", fs.ErrPermission)
		}
		for _, inode := range inodes {
			owners[inode] = p
		}
	}
	var own, foreign []tcpSocket
	for _, s := range r.tcpSockets() {
		if _, isOwn := owners[s.inode]; isOwn {
			own = append(own, s)
			if s.state == tcpSynSent && s.hasRetransmitted && !slices.Contains(r.facts.Unanswered, s.remote.String()) {
				r.facts.Unanswered = append(r.facts.Unanswered, s.remote.String())
			}
		} else if s.state == tcpListen && slices.Contains(r.ports, s.local.Port()) {
			foreign = append(foreign, s)
		}
	}
	r.nameListeners(all, foreign)
	r.nameChildren(all, mainPID)
	if r.protocol == galeraSQL {
		r.sampleTransfer(family, own, owners)
	}
	if slices.ContainsFunc(family, r.isServer) {
		r.askServer(ctx, family[0].pid, r.unixListeners(owners), own)
	}
}

// serverAndHelpers returns the server's processes, and then the descendants of a Galera server. Those of Incus are its instances.
func (r *reader) serverAndHelpers(all []process, mainPID int) (family []process) {
	children := map[int][]process{}
	for _, p := range all {
		if r.isServer(p) && (p.pid == mainPID && len(r.PIDs) == 0 || slices.Contains(r.PIDs, p.pid)) {
			family = append(family, p)
		} else {
			children[p.parent] = append(children[p.parent], p)
		}
	}
	for i := 0; i < len(family) && r.protocol == galeraSQL; i++ {
		family = append(family, children[family[i].pid]...)
	}
	return family
}

// nameChildren records the helpers on which a start may hang.
func (r *reader) nameChildren(all []process, mainPID int) {
	const kept = 4
	if mainPID == 0 || r.facts.Manager.State != nodestate.Activating {
		return
	}
	for _, p := range all {
		if p.parent == mainPID && !r.isServer(p) {
			r.facts.Children = append(r.facts.Children, p.name)
		}
	}
	slices.Sort(r.facts.Children)
	r.facts.Children = slices.Compact(r.facts.Children)
	r.facts.Children = r.facts.Children[:min(len(r.facts.Children), kept)]
}

func (r *reader) nameListeners(all []process, sockets []tcpSocket) {
	for i := 0; i < len(all) && len(sockets) > 0; i++ {
		inodes, _ := r.socketInodes(all[i].pid) // the name is only a hint
		sockets = slices.DeleteFunc(sockets, func(s tcpSocket) bool {
			isOwner := slices.Contains(inodes, s.inode)
			l := nodestate.Listener{Port: int(s.local.Port()), PID: all[i].pid, Program: all[i].name}
			if isOwner && !slices.Contains(r.facts.Listeners, l) {
				r.facts.Listeners = append(r.facts.Listeners, l)
			}
			return isOwner
		})
	}
}

const sampleInterval = time.Second

// sampleTransfer measures how fast a joiner's helpers read. It must not probe their port: they accept only one connection.
func (r *reader) sampleTransfer(family []process, sockets []tcpSocket, owners map[string]process) {
	isJoiner := slices.ContainsFunc(family, func(p process) bool { return strings.Contains(r.procFile(p.pid, "cmdline"), "--role\x00joiner") })
	var connections []string
	for _, s := range sockets {
		switch {
		case s.state != tcpEstablished:
		case !r.isServer(owners[s.inode]):
			connections = append(connections, s.inode)
		case s.local.Port() == istPort && !isJoiner: // the donor opens this connection before an SST too
			r.facts.Transfer = &nodestate.Transfer{Connected: true}
		}
	}
	if !isJoiner {
		return
	}
	t := &nodestate.Transfer{Connected: len(connections) > 0}
	if r.facts.Transfer = t; !t.Connected {
		return
	}
	receivers := slices.DeleteFunc(slices.Clone(family), func(p process) bool {
		inodes, _ := r.socketInodes(p.pid) // it may have ended
		return !slices.ContainsFunc(inodes, func(inode string) bool { return slices.Contains(connections, inode) })
	})
	before, start := r.bytesRead(receivers), time.Now()
	time.Sleep(sampleInterval)
	t.Bytes = max(before, r.bytesRead(receivers))
	t.BytesPerSecond = int64(float64(t.Bytes-before) / time.Since(start).Seconds())
}

func (r *reader) bytesRead(processes []process) (total int64) {
	for _, p := range processes {
		count, _ := strconv.ParseInt(parsePairs(r.procFile(p.pid, "io"), ":")["rchar"], 10, 64) // 0 if it has ended
		total += count
	}
	return total
}
