package manticore

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// An overwrite is the logged request for an SST with which a node gave up its history for another one.
type overwrite struct {
	oldUUID, newUUID string
	oldSeqno         int64             // 0 if it was not logged: the new history had reached it
	line             manticore.LogLine // the one with oldSeqno, or else the request
}

// The provider logs both seqnos if that of the group is lower (galera galera/src/certification.cpp assign_initial_position),
// and then both UUIDs (galera/src/replicator_str.cpp prepare_for_IST).
const movedBackwards = "WARNING: moving position backwards: %d -> %d"

var uuidMismatch = regexp.MustCompile(`Local state UUID \((\S+)\) does not match group state UUID \((\S+)\)`)

// overwrites returns those of all clusters of the host, oldest first.
func (h *host) overwrites() (all []overwrite) {
	if h.Journal == nil {
		return nil
	}

	var pending overwrite
	for _, l := range h.Journal.Lines {
		var from, to int64
		if _, err := fmt.Sscanf(l.Text, movedBackwards, &from, &to); err == nil && to >= 0 {
			pending = overwrite{oldSeqno: from, line: l}
		}
		if strings.HasPrefix(l.Text, "starting daemon version") {
			pending = overwrite{}
		}

		// A new node has no history to lose, and neither has one that a plan has reset.
		uuids := uuidMismatch.FindStringSubmatch(l.Text)
		if uuids == nil || uuids[1] == zeroUUID {
			continue
		}

		if pending.oldSeqno == 0 {
			pending.line = l
		}
		pending.oldUUID, pending.newUUID = uuids[1], uuids[2]
		all = append(all, pending)
		pending = overwrite{}
	}
	return all
}

// leadsToYoungerHistory reports whether the new history was bootstrapped after the old one.
func (o overwrite) leadsToYoungerHistory() bool { return isYounger(o.newUUID, o.oldUUID) }

// hasRequestedSST reports whether the log shows that the host came into a history from outside.
func (h *host) hasRequestedSST(uuid string) bool {
	return h.Journal != nil && slices.ContainsFunc(h.Journal.Lines, func(l manticore.LogLine) bool {
		return strings.Contains(l.Text, "does not match group state UUID ("+uuid+")")
	})
}

// loggedTime returns the time of a line in the server's zone, the zero time if it has none.
func loggedTime(l manticore.LogLine) time.Time {
	at, _ := time.Parse(logTime, l.Time)
	return at
}

// bootstrapDelay is the longest time between the edits of a plan and its bootstrap.
const bootstrapDelay = time.Hour

// wasBootstrappedByPlan reports whether the steps of a recovery began the new history of o on this node. They back up
// the files that they edit, and empty the node list, which a node that bootstraps by accident still has.
func (p *part) wasBootstrappedByPlan(o overwrite) bool {
	created, isDated := creationTime(o.newUUID)
	if !isDated || p.Host.Journal == nil {
		return false
	}

	hadEmptyList := false
	for _, l := range p.Host.Journal.Lines {
		switch {
		case loggedTime(l).After(loggedTime(o.line)):
		case strings.HasPrefix(l.Text, "starting daemon version"):
			hadEmptyList = false
		case strings.HasPrefix(l.Text, "WARNING: no nodes found, created new cluster '"+p.Name+"'"):
			hadEmptyList = true
		}
	}

	for name := range p.Host.Sizes {
		_, stamp, _ := strings.Cut(name, analyze.Aside+"-")
		seconds, err := strconv.ParseInt(stamp, 10, 64)
		if delay := created.Sub(time.Unix(seconds, 0)); err == nil && 0 <= delay && delay < bootstrapDelay {
			return hadEmptyList
		}
	}
	return false
}

// wasResetAfter reports whether a plan has reset this node after an overwrite, whose log has that offset from UTC.
func (p *part) wasResetAfter(o overwrite, utcOffset time.Duration) bool {
	created, _ := creationTime(o.newUUID)
	for name := range p.Host.Sizes {
		stamp, isCache := strings.CutPrefix(name, path.Join(p.Dir, "galera.cache")+analyze.Aside+"-")
		seconds, err := strconv.ParseInt(stamp, 10, 64)
		if at := time.Unix(seconds, 0); isCache && err == nil && at.After(created) && at.Add(utcOffset).After(loggedTime(o.line)) {
			return true
		}
	}
	return false
}
