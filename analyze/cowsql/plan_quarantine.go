package cowsql

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/shell"
	"github.com/lastwrite/lastwrite/internal/step"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// beforeStop is the suffix of the copy that keeps db.bin through a shutdown. The next analysis reads it as a source.
const beforeStop = ".before-stop"

// droppedSentence says when a sole voter last quarantined a segment, "" if it never did.
func (m *member) droppedSentence() string {
	quarantined := lists.Map(m.quarantinedByOnlyVoter(), func(l leftover) int64 { return setAsideAt(l.File) })
	if len(quarantined) == 0 {
		return ""
	}
	last := slices.Max(quarantined)
	when := prose.If(last > 0, " at %s UTC", time.Unix(0, last).UTC().Format("2006-01-02 15:04"))
	return fmt.Sprintf("A start of %s%s dropped a damaged segment with its writes", prose.Name(m.name()), when)
}

// tellDropped adds sentences on a dropped segment to a title. A repair with a loss follows "If there is no backup", so they come after it.
func tellDropped(d *plan.Draft, sentences string) {
	if d.Kind == analyze.Begin || len(d.KnownLosses()) == 0 {
		d.Title.Lead = sentences
	} else {
		d.Title.Suffix += prose.If(sentences != "", ". %s", sentences)
	}
}

// storageAdvice continues a sentence about lost writes with the command that finds instances again.
func (m *member) storageAdvice() string {
	if !m.isIncusOrLXD() {
		return ""
	}
	admin := prose.Either(m.Layout.Product == hostlayout.Incus, "incus admin", "lxd")
	return `. Once the daemon runs, "` + admin + ` recover" can import missing instances and volumes from their storage pools`
}

// askToCopyBeforeStop is the answer for a running single server whose db.bin has writes that it does not serve.
func askToCopyBeforeStop(p *draft) {
	m := p.base
	h := m.host()
	p.Kind = analyze.Wait
	p.Sought = true
	p.Manual = true
	p.Title.Lead = prose.If(m.droppedSentence() != "", "%s. ", m.droppedSentence()) + "db.bin still has writes that the running server lacks"
	if m.isMalformed() {
		p.Title.Lead = "Its database is malformed, and db.bin is still intact"
	}
	p.Doubts = append(p.Doubts, "db.bin of "+m.name()+" has writes that are not in the log")
	next := do.Run{Text: analyze.Task("With that copy in place, stop the daemon and its socket, and analyze again for the repair.")}.With(step.Stops).On(h)
	hasSameDump := func(s *model) bool {
		return path.Base(s.Data) == path.Base(m.Data)+beforeStop && s.Database != nil && m.Database != nil && maps.Equal(s.Database.Dump, m.Database.Dump)
	}
	if slices.ContainsFunc(m.Siblings, hasSameDump) {
		p.Title.Suffix = ". It has been copied to " + path.Base(m.Data) + beforeStop
		p.Actions = []recovery.Action{next}
		p.Never = nil
		return
	}
	dir := m.live(h, m.Data)
	p.Title.Suffix = ". Copy before you stop: a shutdown overwrites db.bin"
	p.Never = []analyze.Command{{Why: "stop or restart the daemon, or reboot the host, before the copy is complete"}}
	p.Actions = []recovery.Action{do.Run{
		Why:     "as root on " + prose.Name(m.name()) + ", while the daemon runs, copy its directory",
		Failure: "do not stop the daemon. Rename an earlier copy, or free some space",
		Code: shell.And(
			shell.Cmd(recovery.Line("mkdir -m 700 %s", dir+beforeStop)),
			shell.Cmd(recovery.Line("cp -aT %s %s", dir+"/.", dir+beforeStop)),
			shell.Cmd("sync")),
	}.With(step.Prepares | step.Saves).On(h), next}
}

// reportDroppedWhileServing withdraws "healthy" from a running sole voter that lacks the entries of a quarantined segment.
func (g *group) reportDroppedWhileServing(p *draft) {
	m := p.base
	if !g.isSoleVoter() {
		return
	}
	losses := m.droppedLosses()
	readable := g.setAside(m)
	if readable > 0 {
		losses = append(losses, m.withSalvage(analyze.Loss{Node: m.name(), Entries: readable, Text: "in files that an earlier start quarantined", IsEarlier: true}))
	}
	isUncounted := slices.ContainsFunc(m.Log.Leftovers, m.isUnreadableOpenSegment)
	if m.droppedSentence() == "" || len(losses) == 0 && !isUncounted {
		return
	}
	p.Kind = analyze.Begin
	p.Losses = append(p.Losses, losses...)
	p.Never = nil
	p.Title.Lead = "The server is up. " + m.droppedSentence()
	p.Title.Suffix = m.storageAdvice()
	if readable > 0 {
		p.Title.Suffix = ". To restore the readable entries, copy its directory, then stop the server and analyze again"
	}
}
