package hostfacts

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/crash"
)

const (
	busyWait       = 20 * time.Second // for the second query to a busy server
	threadInterval = 200 * time.Millisecond
)

// askPatiently tells a busy server from one that hangs or waits for its cluster, which a timeout alone does not.
// Only a busy one is asked again, so that the collection of an outage takes no longer.
func (r *reader) askPatiently(pid int, ask func(limit time.Duration)) {
	start, written := time.Now(), r.lastRaftWrite()
	wasWorking := r.worksDuring(pid, func() { ask(replyWait) })
	if r.hasAnswer() || time.Since(start) < replyWait { // an error is no timeout
		return
	}

	// Only a member with a leader appends to its log.
	if !wasWorking && r.lastRaftWrite().Equal(written) {
		return
	}

	r.forgetFailure(statusFact)
	ask(busyWait)
	if !r.hasAnswer() {
		r.facts.Reply = cmp.Or(r.facts.Reply, &nodestate.Reply{})
		r.facts.Reply.Busy = true
	}
}

func (r *reader) hasAnswer() bool { return r.facts.Reply != nil && !r.facts.Reply.Stalled }

func (r *reader) forgetFailure(fact string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.facts.Unknown = slices.DeleteFunc(r.facts.Unknown, func(line string) bool { return strings.HasPrefix(line, fact+": ") })
}

// worksDuring reports whether a process had work to do for most of the time that wait took.
func (r *reader) worksDuring(pid int, wait func()) bool {
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		defer crash.Exit()
		defer stop()
		wait()
	}()

	samples, working := 0, 0
	for {
		select {
		case <-ctx.Done():
			return 2*working > samples
		case <-time.After(threadInterval):
			samples++
			if r.hasWorkingThread(pid) {
				working++
			}
		}
	}
}

// hasWorkingThread looks for a thread that runs or waits for a processor (R), or waits for a disk (D): proc_pid_stat(5).
// Processor time would not show a server that is starved of it.
func (r *reader) hasWorkingThread(pid int) bool {
	threads, _ := fs.ReadDir(r.Root, fmt.Sprintf("proc/%d/task", pid)) // it may have ended
	return slices.ContainsFunc(threads, func(thread fs.DirEntry) bool {
		stat := r.procFile(pid, "task/"+thread.Name()+"/stat")
		state := stat[strings.LastIndexByte(stat, ')')+1:]
		return strings.HasPrefix(state, " R") || strings.HasPrefix(state, " D")
	})
}
