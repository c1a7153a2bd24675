package manticore

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// checkLogVersion reports transaction logs, and a list of them, that the server does not read.
func checkLogVersion(_ *ranking, m *member) (found check.Problems) {
	h := m.Host
	for _, l := range h.Logs {
		hasHeader := l.Size > 8 && l.Stop != manticore.NoHeader
		if l.Listed && !l.Missing && hasHeader && h.wrongVersion(l) {
			p := check.New("LWM013", h.Name, h.at(parse.Span{File: l.Path, Offset: 4, Length: 4, Field: "version"}, fmt.Sprintf("version %d", l.Version)),
				"The log has transactions in format %d, and %s (%s) replays format %d only. "+
					"Start once with a release that writes format %d and stop it cleanly.",
				l.Version, h.Server, h.Server.Why, h.Server.binlogVersion(), l.Version)
			found = append(found, p.With(check.BlocksStart).Because("its log is of another version"))
		}
	}
	if d := h.Meta; d != nil && d.Damage != nil {
		p := check.New("LWM013", h.Name, h.damage(d.Damage),
			"searchd ends when it reads binlog.meta, unless its own version is newer than the file's.")
		found = append(found, p.With(rewritten))
	}
	return found
}

// checkLogOutsideCopy reports a transaction log in a directory that was not copied.
func checkLogOutsideCopy(k *ranking, m *member) check.Problems {
	h := m.Host
	if !h.BinlogAway {
		return nil
	}
	p := check.New("LWM016", h.Name, h.at(h.Conf.BinlogPath.Span, "binlog_path = "+h.Conf.BinlogPath.Value),
		"The log is not among the files that were copied. What the tables show is less than the node may hold: copy %s too.",
		h.Conf.BinlogPath.Value)
	p = p.With(check.BlocksStart).Because("its transaction log is not in the copy")
	if m.Cache != nil && m.Cache.UUID == m.UUID && k.seqnos.OK {
		if top, ok := k.maxima[0].sum(); ok && m.Cache.Last-k.seqnos.K <= top {
			return check.Problems{p} // it never received more than the newest node holds
		}
	}
	why := fmt.Sprintf("the transaction log of %s lies outside of the copy, so it may hold more than its tables show", h.Name)
	return check.Problems{p.With(mayBeAhead | blocksVerdict).LossUnknown(why)}
}

// checkMissingLogs reports listed logs that are missing, and a crashed node without any log.
func checkMissingLogs(k *ranking, m *member) (found check.Problems) {
	h := m.Host
	for _, l := range h.Logs {
		if l.Missing {
			p := check.New("LWM012", h.Name, h.file(l.Path, "not there"),
				"binlog.meta lists %s. searchd ends, unless it is started with --replay-flags=ignore-open-errors; what the file held is not "+
					"in this copy.", path.Base(l.Path))
			found = append(found, k.unlessHeldElsewhere(m, p, fmt.Sprintf("%s of %s is missing", path.Base(l.Path), h.Name)))
		}
	}
	none := h.Meta == nil && len(h.Logs) == 0
	expected := !h.BinlogOff && !h.BinlogAway
	if none && expected && m.crashed() && len(m.Tables) > 0 {
		p := check.New("LWM015", h.Name, append(h.file(path.Join(h.BinlogDir, "binlog.meta"), "not there"), m.tables()...),
			"The node crashed and has no transaction log. It starts silently, with its tables as of their last flush: %s. "+
				"Everything later is gone from this copy, or was not copied.", k.holdings(m))
		found = append(found, k.unlessHeldElsewhere(m, p, fmt.Sprintf("the transaction log of %s is missing after a crash", h.Name)))
	}
	return found
}

// unlessHeldElsewhere declares the loss of a fault that took transactions from a node. It is
// unknown, for that reason, unless some node's tables reach the last position that the node
// recorded: in grastate.dat, in shared memory or in its write-set cache.
func (k *ranking) unlessHeldElsewhere(m *member, p check.Problem, reason string) check.Problem {
	last, recorded := m.exact(false)
	if c := m.Cache; c != nil && c.UUID == m.UUID && c.Last > 0 {
		last, recorded = max(last, c.Last), true
	}
	held := slices.ContainsFunc(k.counted(), func(o *member) bool {
		seqno, proven, _ := k.seqno(o)
		return o.UUID == m.UUID && proven && seqno >= last
	})
	if recorded && held {
		return p.Harmless("the tables of a node hold every write set that this node recorded")
	}
	return p.With(mayBeAhead).LossUnknown(reason)
}

// checkDamagedLogs reports logs whose replay ends before the end of the file.
func checkDamagedLogs(k *ranking, m *member) (found check.Problems) {
	h := m.Host
	for _, l := range h.Logs {
		if l.Missing || l.Stop == manticore.EndOfFile {
			continue
		}
		p := describeDamagedLog(h, l)
		hasTornRecord := func(o *member) bool {
			tid, ok := o.tid(l.Broken.Table)
			return ok && o.UUID == m.UUID && uint64(tid) >= l.Broken.TID
		}
		if l.Stop == manticore.TornRecord && l.BehindCount == 0 && slices.ContainsFunc(k.counted(), hasTornRecord) {
			p = p.Harmless("the log ends inside a transaction that a node holds intact")
		} else {
			p = k.unlessHeldElsewhere(m, p, fmt.Sprintf("%s of %s is damaged", path.Base(l.Path), h.Name))
		}
		if l.Listed && l.Damage != nil && l.Size > 0 {
			text := fmt.Sprintf("%s is cut at byte %d", path.Base(l.Path), l.End)
			if l.Broken.Table != "" && l.Broken.TID > 0 {
				text += fmt.Sprintf(", before transaction %s of table %s", prose.Number(l.Broken.TID), l.Broken.Table)
			}
			p = p.Loses(analyze.Loss{Node: h.Name, Entries: l.BehindCount + 1, Text: text})
		}
		found = append(found, p)
	}
	return found
}

func describeDamagedLog(h *host, l *logFile) check.Problem {
	evidence := h.damage(l.Damage)
	kept := fmt.Sprintf("The last valid record ends at byte %d", l.End)
	for _, x := range l.Tables {
		if x.Transactions > 0 {
			kept += fmt.Sprintf(", with table %s at TID %s", x.Name, prose.Number(x.Last))
		}
	}
	does := fmt.Sprintf("searchd ends with a fatal error. Cut the file to %d bytes in a copy, or start with --replay-flags=ignore-trx-errors, "+
		"or let the node rejoin by a full state transfer.", max(l.End, 8))
	if slices.Contains(h.Replay.Silent, l) {
		does = "searchd thinks that the table has this record already, warns, and skips the rest of the file."
	} else if !l.Listed {
		does = "No start replays this file."
	}
	if l.BehindCount == 0 {
		lost := "the record"
		if l.Broken.TID > 0 && l.Broken.Table != "" {
			lost = fmt.Sprintf("transaction %s of table %s", prose.Number(l.Broken.TID), l.Broken.Table)
		}
		return check.New("LWM010", h.Name, evidence, "%s; %s after it is not whole. %s", kept, lost, does)
	}
	behind := prose.Count(l.BehindCount, "valid record") + prose.Verb(l.BehindCount, " follows", " follow")
	for _, x := range l.Behind {
		behind += fmt.Sprintf(", table %s up to TID %s", x.Name, prose.Number(x.Last))
	}
	return check.New("LWM011", h.Name, evidence,
		"%s. After the damage %s, and no server replays them. %s", kept, behind, does)
}

// checkUnlistedLogs reports logs with transactions that no start replays.
func checkUnlistedLogs(_ *ranking, m *member) check.Problems {
	h := m.Host
	if len(h.Replay.Ignored) == 0 {
		return nil
	}
	evidence := analyze.Gather(h.Replay.Ignored, func(l *logFile) []analyze.Evidence { return h.file(l.Path, prose.Count(l.Transactions, "transaction")) })
	var lost []string
	for _, name := range slices.Sorted(maps.Keys(h.Tables)) {
		if t := h.Tables[name]; t.Refused == "" && t.Whole > t.Listed {
			lost = append(lost, fmt.Sprintf("table %s would be at TID %s instead of %s", name, prose.Number(t.Listed), prose.Number(t.Whole)))
		}
	}
	why := prose.Either(h.Meta == nil, "binlog.meta is missing", "binlog.meta does not list them")
	what := "The tables have all of it already."
	switch left := h.unserved(m.Tables); {
	case len(lost) > 0 && h.Replay.Outcome == analyze.Refuses:
		what = "Without them " + strings.Join(lost, "; ") + ". A binlog.meta that lists the files brings it back."
	case len(left) > 0 && len(lost) == 0:
		what = "A start does not serve table " + prose.Join(left) + ", so that the files may be all there is of it: keep them."
	case len(lost) > 0:
		what = "A start loses it silently: " + strings.Join(lost, "; ") + ". A binlog.meta that lists the files brings it back."
	}
	p := check.New("LWM014", h.Name, evidence,
		"Only the files that binlog.meta lists are replayed, and %s. %s", why, what)
	return check.Problems{p.With(rewritten)}
}
