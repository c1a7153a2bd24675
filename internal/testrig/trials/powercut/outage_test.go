package powercut

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

// writeInterval limits the rate of one client. A faster one costs processor time, and shows nothing more.
const writeInterval = 20 * time.Millisecond

// An outageKind causes an outage, and recovers from it.
type outageKind struct {
	name    string
	run     func()
	isFinal bool // the cluster has fewer members afterwards
}

// commonKinds are the outages of every family.
func (tr *trial) commonKinds() []outageKind {
	return []outageKind{
		{name: "under load", run: tr.cutUnderLoad},
		{name: "staggered", run: tr.cutInTurn},
		{name: "after one node has left", run: tr.cutAfterLeave},
		{name: "idle or stopped", run: tr.cutAtRest},
	}
}

func (tr *trial) cutUnderLoad() {
	stop := tr.startLoad(tr.drawWriters(tr.hosts))
	tr.cut(tr.hosts...)
	stop()
	tr.recoverAll(truth{keepsPlainSentence: tr.isDurable})
}

// cutInTurn leaves the survivors either no time to notice a cut, or enough to continue without the host.
func (tr *trial) cutInTurn() {
	stop := tr.startLoad(tr.hosts)
	for i, h := range shuffled(tr.random, tr.hosts) {
		if i > 0 {
			gap := pick(tr.random, 200*time.Millisecond, 7*time.Second)
			tr.sleep(gap, gap+time.Second)
		}
		tr.cut(h)
	}
	stop()
	tr.recoverAll(truth{keepsPlainSentence: tr.isDurable})
}

func (tr *trial) cutAfterLeave() {
	leaving, others := tr.divide(1)
	stop := tr.startLoad(others)
	tr.stop(leaving...)
	tr.sleep(100*time.Millisecond, 2*time.Second)
	tr.cut(tr.hosts...)
	stop()
	tr.recoverAll(truth{keepsPlainSentence: tr.isDurable})
}

// cutAtRest cuts the power just after the last write, or just after a clean shutdown, which syncs with any settings.
func (tr *trial) cutAtRest() {
	tr.startLoad(tr.drawWriters(tr.hosts))()
	isStopped := tr.oneIn(2)
	if isStopped {
		tr.stop(shuffled(tr.random, tr.hosts)...)
	}
	tr.cut(tr.hosts...)
	tr.recoverAll(truth{keepsPlainSentence: tr.isDurable || isStopped, wasShutDown: isStopped})
}

// recoverWithout cuts the power of all hosts, and recovers the cluster without some of them. It then writes to it.
// It returns the acknowledged writes that only the absent hosts are sure to have, and the new ones.
func (tr *trial) recoverWithout(absent, present []*host) (onAbsent, onPresent []string) {
	stop := tr.startLoad(tr.hosts)
	if tr.oneIn(2) { // the absent hosts are ahead if they have a quorum
		tr.cut(present...)
		tr.sleep(100*time.Millisecond, time.Second)
		tr.cut(absent...)
	} else {
		tr.cut(tr.hosts...)
	}
	stop()
	tr.notef("%v stay off", names(absent))
	missing := tr.recover(truth{present: present, lost: absent, positions: tr.powerOn(present...)})
	if tr.Failed() {
		tr.FailNow()
	}
	if tr.isDurable {
		onAbsent = missing
	} else {
		tr.givenUp = append(tr.givenUp, missing...)
	}
	return onAbsent, tr.writesDuring(func() { tr.startLoad(present)() })
}

// recoverAll boots all hosts after a cut, and recovers them.
func (tr *trial) recoverAll(t truth) {
	t.present = tr.hosts
	t.positions = tr.powerOn(tr.hosts...)
	if s, ok := tr.family.(selfStarter); ok && len(t.sides) == 0 {
		hasStarted, hasFormed := s.startAtBoot()
		t.hasFormed = hasFormed
		if hasFormed {
			t.positions = nil // the servers have chosen
		}
		if hasStarted && !tr.isDurable {
			t.keepsPlainSentence = false // a start erases the seqno of a clean stop, and the cut has taken its lines from the journal
		}
	}
	tr.givenUp = append(tr.givenUp, tr.recover(t)...)
}

// drawWriters returns one host or all. With one, no other node's commit syncs its last write.
func (tr *trial) drawWriters(hosts []*host) []*host {
	return shuffled(tr.random, hosts)[:pick(tr.random, 1, len(hosts))]
}

// startLoad starts a client on each writer, and returns once they have been writing for a second or two. In that time the
// hosts write their page cache back, as Linux does every 30 seconds, unless the power fails again soon after a recovery.
func (tr *trial) startLoad(writers []*host) (stop func()) {
	before := len(tr.acknowledged())
	ctx, cancel := context.WithCancel(tr.ctx)
	var clients sync.WaitGroup
	for _, h := range writers {
		clients.Go(func() {
			for ctx.Err() == nil && h.IsOn() {
				_ = tr.family.write(ctx, h) // the server is gone, or refuses
				pause(ctx, 200*time.Millisecond)
			}
		})
	}
	stop = func() {
		cancel()
		clients.Wait()
	}
	tr.Cleanup(stop)
	require.Eventually(tr, func() bool {
		now, _ := tr.cluster.Ledger.Read()
		return len(now) >= before+10
	}, serviceTimeout, 100*time.Millisecond, "%v acknowledge no writes", names(writers))
	writesBack := !tr.oneIn(5)
	tr.notef("clients on %v; write-back: %t", names(writers), writesBack)
	for _, h := range shuffled(tr.random, tr.hosts) {
		tr.sleep(50*time.Millisecond, 300*time.Millisecond)
		if writesBack && h.IsOn() {
			tr.run(h, "sync")
		}
	}
	tr.sleep(200*time.Millisecond, 1500*time.Millisecond)
	return stop
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

func (tr *trial) acknowledged() []string {
	ids, err := tr.cluster.Ledger.Read()
	require.NoError(tr, err)
	return ids
}

// writesDuring returns the writes that are acknowledged while a function runs.
func (tr *trial) writesDuring(do func()) []string {
	before := tr.acknowledged()
	do()
	return clusters.Missing(tr.acknowledged(), before)
}

// stop shuts servers down cleanly, one after another.
func (tr *trial) stop(hosts ...*host) {
	for _, h := range hosts {
		tr.notef("%s stops", h.Name)
		ctx, cancel := context.WithTimeout(tr.ctx, serviceTimeout)
		err := tr.cluster.Stop(ctx, h)
		cancel()
		require.NoError(tr, err)
	}
}

func (tr *trial) cut(hosts ...*host) {
	for _, h := range hosts {
		tr.setMarker(h)
	}
	require.NoError(tr, testhost.CutPower(tr.ctx, hosts...))
	tr.wasCut = true
	tr.notef("%v lost power", names(hosts))
}

// boot powers hosts on after a cut. Their servers stay down.
func (tr *trial) boot(hosts ...*host) {
	require.NoError(tr, testhost.Each(hosts, func(h *host) error { return h.Boot(tr.ctx) }))
	for _, h := range hosts {
		tr.countMarker(h)
	}
	// A host has a new MAC address after each boot.
	for _, h := range lists.Where(tr.allHosts(), func(h *host) bool { return h.IsOn() && !slices.Contains(hosts, h) }) {
		tr.run(h, "ip neighbour flush all")
	}
}

// powerOn boots hosts, copies their files into the case, and returns the positions that their servers recover.
func (tr *trial) powerOn(hosts ...*host) map[string]int64 {
	tr.boot(hosts...)
	var mutex sync.Mutex
	positions := map[string]int64{}
	require.NoError(tr, testhost.Each(hosts, func(h *host) error {
		if position, isKnown := tr.family.measurePosition(h); isKnown {
			mutex.Lock()
			positions[h.Name] = position
			mutex.Unlock()
		}
		return tr.copyFiles(h)
	}))
	tr.notef("%v have booted; measured positions: %v", names(hosts), positions)
	return positions
}

func (tr *trial) copyFiles(h *host) error {
	for _, dir := range tr.family.files() {
		target := filepath.Join(tr.dir, "after-the-cut", h.Name, dir)
		if err := os.RemoveAll(target); err != nil {
			return err
		}
		if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
			return err
		}
		if err := testhost.Copy(tr.ctx, h.Path(dir), target); err != nil {
			return err
		}
	}
	return nil
}
