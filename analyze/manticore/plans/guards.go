package plans

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// unchanged returns the guards that hold until searchd runs on a host again. A clean shutdown
// then leaves another seqno in grastate.dat. A second crash leaves -1 again, so a host that
// bootstraps also checks its last binary log, which a start replays and deletes.
func (r *procedure) unchanged(on *recovery.Host) (guards []recovery.Guard) {
	dir := lists.First(r.dirs, func(d *directory) bool { return d.host.Name == on.Node })
	if dir == nil {
		return nil
	}
	h := dir.host
	if h.Node.Observed.Running { // its stop changes all of these files
		if p := lists.First(h.Parts, func(p *ondisk.Part) bool { return p.View != nil }); p != nil {
			guards = append(guards, recovery.UntilStop(provider.IdentityGuard(p.View, h.Live(on, path.Join(p.Dir, "gvwstate.dat")))))
		}
		return append(guards, provider.IdentityGuard(nil, h.Live(on, path.Join(h.Data, "gvwstate.dat"))))
	}
	if p := lists.First(h.Parts, func(p *ondisk.Part) bool { return p.State != nil && p.State.SeqnoField.Present }); p != nil {
		guards = provider.SeqnoGuard(p.State, h.Live(on, p.StatePath()))
		guards = append(guards, provider.IdentityGuard(p.View, h.Live(on, path.Join(p.Dir, "gvwstate.dat"))))
	}
	hasState := len(guards) > 0
	if seen := &h.Node.Observed; seen.Fingerprint != "" {
		guards = append(guards, recovery.HasFingerprint(h.Live(on, seen.FingerprintFile), seen))
	}
	if !r.begins(h) && hasState {
		return guards
	}
	for _, l := range slices.Backward(h.Logs) {
		if !l.Missing {
			return append(guards, recovery.HasSize(h.Live(on, l.Path), l.Size))
		}
	}
	return guards
}
