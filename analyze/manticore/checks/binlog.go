package checks

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// checkLogVersion reports transaction logs, and a list of them, that the server does not read.
func checkLogVersion(_ *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	for _, l := range h.Logs {
		hasHeader := l.Size > 8 && l.Stop != manticore.NoHeader
		if l.Listed && !l.Missing && hasHeader && h.WrongVersion(l) {
			p := check.New("LWM013", h.Name, h.At(parse.Span{File: l.Path, Offset: 4, Length: 4, Field: "version"}, fmt.Sprintf("version %d", l.Version)),
				"The binlog has transactions in format %d, but %s (%s) replays only format %d. "+
					"Start the node once with a release that writes format %d, and stop it cleanly.",
				l.Version, h.Server, h.Server.Why, h.Server.BinlogVersion(), l.Version)
			found = append(found, p.With(check.BlocksStart|state.NeedsOtherRelease).Because("its binlog has a different format version"))
		}
	}
	if d := h.Meta; d != nil && d.Damage != nil && !d.Damage.IsNewer() {
		p := check.New("LWM013", h.Name, h.Damage(d.Damage),
			"searchd exits when it reads binlog.meta, unless its own version is newer than the file's.")
		found = append(found, p.With(state.Rewritten))
	}
	return found
}

// checkLogOutsideCopy reports a transaction log in a directory that was not copied.
func checkLogOutsideCopy(k *state.Ranking, m *state.Member) check.Problems {
	h := m.Host
	if !h.BinlogAway {
		return nil
	}
	p := check.New("LWM016", h.Name, h.At(h.Conf.BinlogPath.Span, "binlog_path = "+h.Conf.BinlogPath.Value),
		"The binlog was not copied, so the node may have more transactions than its tables show. Copy %s too.",
		h.Conf.BinlogPath.Value)
	p = p.With(check.BlocksStart).Because("its binlog was not copied")
	if m.Cache != nil && m.Cache.UUID == m.UUID && k.Seqnos.OK && !m.MayHaveLostCacheEnd() {
		if top, ok := k.Maxima[0].Sum(); ok && m.Cache.Last-k.Seqnos.K <= top {
			return check.Problems{p} // it never received more than the newest node holds
		}
	}
	why := fmt.Sprintf("the binlog of %s was not copied, so it may have more transactions than its tables show", h.Name)
	return check.Problems{p.With(check.MayBeAhead | state.BlocksVerdict).LossUnknown(why)}
}

// checkMissingLogs reports listed logs that are missing, and a crashed node without any log.
func checkMissingLogs(k *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	for _, l := range h.Logs {
		if l.Missing {
			p := check.New("LWM012", h.Name, h.File(l.Path, "missing"),
				"binlog.meta lists %s, which is missing. searchd exits unless it is started with --replay-flags=ignore-open-errors. "+
					"The transactions in that file are not in this copy.", path.Base(l.Path))
			found = append(found, unlessHeldElsewhere(k, m, p, fmt.Sprintf("%s of %s is missing", path.Base(l.Path), h.Name)))
		}
	}
	none := h.Meta == nil && len(h.Logs) == 0
	expected := !h.BinlogOff && !h.BinlogAway
	if none && expected && m.Crashed() && len(m.Tables) > 0 {
		p := check.New("LWM015", h.Name, append(h.File(path.Join(h.BinlogDir, "binlog.meta"), "missing"), m.QuoteTables()...),
			"The node crashed and has no binlog. It starts without a warning, with its tables as of their last flush: %s. "+
				"All later transactions are lost or were not copied.", k.Holdings(m))
		found = append(found, unlessHeldElsewhere(k, m, p, fmt.Sprintf("the binlog of %s is missing after a crash", h.Name)))
	}
	return found
}

// unlessHeldElsewhere declares the loss of a fault that took transactions from a node. It is
// unknown, for that reason, unless some node's tables reach the last position that the node
// recorded: in grastate.dat, in shared memory or in its write-set cache.
func unlessHeldElsewhere(k *state.Ranking, m *state.Member, p check.Problem, reason string) check.Problem {
	last, recorded := m.Exact(false)
	if c := m.Cache; c != nil && c.UUID == m.UUID && c.Last > 0 {
		last, recorded = max(last, c.Last), true
	}
	held := slices.ContainsFunc(k.Counted(), func(o *state.Member) bool {
		seqno, isKnown := k.ReachedSeqno(o)
		return o.UUID == m.UUID && isKnown && seqno >= last
	})
	if recorded && held {
		return p.Harmless("another node's tables contain every write set that this node recorded")
	}
	return p.With(check.MayBeAhead).LossUnknown(reason)
}

// checkDamagedLogs reports logs whose replay ends before the end of the file.
func checkDamagedLogs(k *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	for _, l := range h.Logs {
		if l.Missing || l.Stop == manticore.EndOfFile {
			continue
		}
		p := describeDamagedLog(h, l)
		hasTornRecord := func(o *state.Member) bool {
			tid, ok := o.TID(l.Broken.Table)
			return ok && o.UUID == m.UUID && uint64(tid) >= l.Broken.TID
		}
		if l.Stop == manticore.TornRecord && l.BehindCount == 0 && slices.ContainsFunc(k.Counted(), hasTornRecord) {
			p = p.Harmless("the binlog ends in the middle of a transaction that is intact on another node")
		} else {
			p = unlessHeldElsewhere(k, m, p, fmt.Sprintf("%s of %s is damaged", path.Base(l.Path), h.Name))
		}
		if l.Listed && l.Damage != nil && l.Size > 0 {
			text := fmt.Sprintf("%s is truncated at byte %d", path.Base(l.Path), l.End)
			if l.Broken.Table != "" && l.Broken.TID > 0 {
				text += fmt.Sprintf(", before transaction %s of table %s", prose.Number(l.Broken.TID), l.Broken.Table)
			}
			p = p.Loses(analyze.Loss{Node: h.Name, Entries: l.BehindCount + 1, Text: text})
		}
		found = append(found, p)
	}
	return found
}

func describeDamagedLog(h *ondisk.Host, l *ondisk.LogFile) check.Problem {
	evidence := h.Damage(l.Damage)
	kept := fmt.Sprintf("The last valid record ends at byte %d", l.End)
	for _, x := range l.Tables {
		if x.Transactions > 0 {
			kept += fmt.Sprintf(", with table %s at TID %s", x.Name, prose.Number(x.Last))
		}
	}
	does := fmt.Sprintf("searchd exits with a fatal error. Truncate a copy of the file to %d bytes, start with --replay-flags=ignore-trx-errors, or let "+
		"the node rejoin by SST.", max(l.End, 8))
	if slices.Contains(h.Replay.Silent, l) {
		does = "searchd assumes that the table already has this record, logs a warning, and skips the rest of the file."
	} else if !l.Listed {
		does = "searchd does not replay this file."
	}
	if l.BehindCount == 0 {
		lost := "the record"
		if l.Broken.TID > 0 && l.Broken.Table != "" {
			lost = fmt.Sprintf("transaction %s of table %s", prose.Number(l.Broken.TID), l.Broken.Table)
		}
		return check.New("LWM010", h.Name, evidence, "%s; %s after it is incomplete. %s", kept, lost, does)
	}
	behind := prose.Count(l.BehindCount, "valid record") + prose.Verb(l.BehindCount, " follows", " follow")
	for _, x := range l.Behind {
		behind += fmt.Sprintf(", table %s up to TID %s", x.Name, prose.Number(x.Last))
	}
	return check.New("LWM011", h.Name, evidence,
		"%s. After the damage %s, which searchd never replays. %s", kept, behind, does)
}

// checkUnlistedLogs reports logs with transactions that no start replays.
func checkUnlistedLogs(_ *state.Ranking, m *state.Member) check.Problems {
	h := m.Host
	if len(h.Replay.Ignored) == 0 {
		return nil
	}
	evidence := analyze.Gather(h.Replay.Ignored, func(l *ondisk.LogFile) []analyze.Evidence {
		return h.File(l.Path, prose.Count(l.Transactions, "transaction"))
	})
	var lost []string
	for _, name := range slices.Sorted(maps.Keys(h.Tables)) {
		if t := h.Tables[name]; t.Refused == "" && t.Whole > t.Listed {
			lost = append(lost, fmt.Sprintf("table %s would be at TID %s instead of %s", name, prose.Number(t.Listed), prose.Number(t.Whole)))
		}
	}
	why := prose.Either(h.Meta == nil, "binlog.meta is missing", "binlog.meta does not list them")
	what := "The tables already contain all their transactions."
	switch left := h.Unserved(m.Tables); {
	case len(lost) > 0 && h.Replay.Outcome == analyze.Refuses:
		what = "Without them " + strings.Join(lost, "; ") + ". Listing the files in binlog.meta restores these transactions."
	case len(left) > 0 && len(lost) == 0:
		what = "searchd does not load table " + prose.Join(left) + ", so these files may be its only data: keep them."
	case len(lost) > 0:
		what = "A start silently loses their transactions: " + strings.Join(lost, "; ") + ". Listing the files in binlog.meta restores them."
	}
	p := check.New("LWM014", h.Name, evidence,
		"searchd replays only the files listed in binlog.meta, and %s. %s", why, what)
	return check.Problems{p.With(state.Rewritten)}
}
