//go:build trials

package life

import (
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

// An outageKind causes an outage, and recovers from it.
type outageKind struct {
	name    string
	run     func()
	isFinal bool // the cluster has fewer members afterwards
}

// commonKinds are the outages of every family.
func (l *cutLife) commonKinds() []outageKind {
	return []outageKind{
		{name: "under load", run: l.cutUnderLoad},
		{name: "staggered", run: l.cutStaggered},
		{name: "after one node has left", run: l.cutAfterLeave},
		{name: "idle or stopped", run: l.cutAtRest},
	}
}

func (l *cutLife) cutUnderLoad() {
	stop := l.startCutLoad(l.drawWriters(l.members))
	l.cut(l.members...)
	stop()
	l.recoverAll(truth{keepsPlainSentence: l.isDurable})
}

// cutStaggered leaves the survivors either no time to notice a cut, or enough to continue without the host.
func (l *cutLife) cutStaggered() {
	stop := l.startCutLoad(l.members)
	for i, h := range shuffled(l.random, l.members) {
		if i > 0 {
			gap := pick(l.random, 200*time.Millisecond, 7*time.Second)
			l.sleep(gap, gap+time.Second)
		}
		l.cut(h)
	}
	stop()
	l.recoverAll(truth{keepsPlainSentence: l.isDurable})
}

func (l *cutLife) cutAfterLeave() {
	leaving, others := l.divide(1)
	stop := l.startCutLoad(others)
	l.stop(leaving...)
	l.sleep(100*time.Millisecond, 2*time.Second)
	l.cut(l.members...)
	stop()
	l.recoverAll(truth{keepsPlainSentence: l.isDurable})
}

// cutAtRest cuts the power just after the last write, or just after a clean shutdown, which syncs with any settings.
func (l *cutLife) cutAtRest() {
	l.startCutLoad(l.drawWriters(l.members))()
	isStopped := l.oneIn(2)
	if isStopped {
		l.stop(shuffled(l.random, l.members)...)
	}
	l.cut(l.members...)
	l.recoverAll(truth{keepsPlainSentence: l.isDurable || isStopped, wasShutDown: isStopped})
}

// recoverWithout cuts the power of all hosts, and recovers the cluster without some of them. It then writes to it.
// It returns the acknowledged writes that only the absent hosts are sure to have, and the new ones.
func (l *cutLife) recoverWithout(absent, present []*host) (onAbsent, onPresent []string) {
	stop := l.startCutLoad(l.members)
	if l.oneIn(2) { // the absent hosts are ahead if they have a quorum
		l.cut(present...)
		l.sleep(100*time.Millisecond, time.Second)
		l.cut(absent...)
	} else {
		l.cut(l.members...)
	}
	stop()
	l.notef("%v stay off", names(absent))
	missing := l.recover(truth{present: present, lost: absent, positions: l.powerOn(present...)})
	if l.Failed() {
		l.FailNow()
	}
	if l.isDurable {
		onAbsent = missing
	} else {
		l.givenUp = append(l.givenUp, missing...)
	}
	return onAbsent, l.writesDuring(func() { l.startCutLoad(present)() })
}

// recoverAll boots all hosts after a cut, and recovers them.
func (l *cutLife) recoverAll(t truth) {
	t.present = l.members
	t.positions = l.powerOn(l.members...)
	if s, ok := l.database.(selfStarter); ok && len(t.sides) == 0 {
		hasStarted, hasFormed := s.startUnits()
		t.hasFormed = hasFormed
		if hasFormed {
			t.positions = nil // the servers have chosen
		}
		if hasStarted && !l.isDurable {
			t.keepsPlainSentence = false // a start erases the seqno of a clean stop, and the cut has taken its lines from the journal
		}
	}
	l.givenUp = append(l.givenUp, l.recover(t)...)
}

// drawWriters returns one host or all. With one, no other node's commit syncs its last write.
func (l *cutLife) drawWriters(hosts []*host) []*host {
	return shuffled(l.random, hosts)[:pick(l.random, 1, len(hosts))]
}

// startCutLoad starts a client on each writer, and returns once they have been writing for a second or two. In that time the
// hosts write their page cache back, as Linux does every 30 seconds, unless the power fails again soon after a recovery.
func (l *cutLife) startCutLoad(writers []*host) (stop func()) {
	stop = l.startLoad(writers...)

	writesBack := !l.oneIn(5)
	l.notef("clients on %v; write-back: %t", names(writers), writesBack)
	for _, h := range shuffled(l.random, l.members) {
		l.sleep(50*time.Millisecond, 300*time.Millisecond)
		if writesBack && h.IsOn() {
			l.on(h, "sync")
		}
	}
	l.sleep(200*time.Millisecond, 1500*time.Millisecond)
	return stop
}

// writesDuring returns the writes that are acknowledged while a function runs.
func (l *cutLife) writesDuring(do func()) []string {
	before := l.acknowledged()
	do()
	return clusters.Missing(l.acknowledged(), before)
}

func (l *cutLife) cut(hosts ...*host) {
	for _, h := range hosts {
		l.setMarker(h)
	}
	l.powerOff(hosts...)
	l.wasCut = true
}

// bootAfterCut powers hosts on, and counts whether they have lost their page cache. Their servers stay down.
func (l *cutLife) bootAfterCut(hosts ...*host) {
	l.boot(hosts...)
	for _, h := range hosts {
		l.countMarker(h)
	}
}

// powerOn boots hosts, copies their files into the case, and returns the positions that their servers recover.
func (l *cutLife) powerOn(hosts ...*host) map[string]int64 {
	l.bootAfterCut(hosts...)
	var mutex sync.Mutex
	positions := map[string]int64{}
	require.NoError(l, testhost.Each(hosts, func(h *host) error {
		if position, isKnown := l.database.measurePosition(h); isKnown {
			mutex.Lock()
			positions[h.Name] = position
			mutex.Unlock()
		}
		return l.copyFiles(h)
	}))
	l.notef("%v have booted; measured positions: %v", names(hosts), positions)
	return positions
}

func (l *cutLife) copyFiles(h *host) error {
	for _, dir := range l.database.files() {
		target := filepath.Join(l.desk.Dir, "after-the-cut", h.Name, dir)
		if err := os.RemoveAll(target); err != nil {
			return err
		}
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			return err
		}
		if err := testhost.Copy(l.ctx, h.Path(dir), target); err != nil {
			return err
		}
	}
	return nil
}
