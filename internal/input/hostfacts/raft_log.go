package hostfacts

import (
	"io/fs"
	"regexp"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

const (
	longIdle  = 30 * time.Second
	idleWatch = 4 * time.Second // lets the second look come after the other members of a collection were read
)

var raftLogFile = regexp.MustCompile(`^(?:open|snapshot|\d+)-\d`)

// asksLeader reports whether the server relays queries to a Raft leader. Its answer then says nothing about its own log.
func (p product) asksLeader() bool { return p.protocol == incusREST || p.protocol == etcdGRPC }

// lastRaftWrite returns when a segment or a snapshot last changed, or the zero time if that is unknown.
func (r *reader) lastRaftWrite() (latest time.Time) {
	if !r.asksLeader() {
		return latest
	}
	entries, err := fs.ReadDir(r.Root, strings.TrimPrefix(r.Dir, "/"))
	if err != nil {
		return latest
	}

	for _, entry := range entries {
		if !raftLogFile.MatchString(entry.Name()) {
			continue
		}
		info, err := entry.Info()
		if err != nil { // the server has just renamed it
			return time.Time{}
		}
		if info.ModTime().After(latest) {
			latest = info.ModTime().UTC()
		}
	}
	return latest
}

// watchRaftLog looks a second time at the log of a serving member, if it has not changed for long.
func (r *reader) watchRaftLog(written time.Time) {
	if written.IsZero() || r.facts.Reply == nil || r.facts.Reply.State != nodestate.Serving {
		return
	}
	r.facts.RaftLog = &nodestate.RaftLog{Written: written}
	if time.Since(written) < longIdle {
		return
	}

	time.Sleep(idleWatch)
	if now := time.Now().UTC(); r.lastRaftWrite().Equal(written) {
		r.facts.RaftLog.IdleUntil = now
	}
}
