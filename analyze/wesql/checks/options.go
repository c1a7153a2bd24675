package checks

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// checkOptionFile reports an option file that the server cannot parse.
func checkOptionFile(_ *state.Membership, m *ondisk.Model) check.Problems {
	d := m.Refused
	if d == nil {
		return nil
	}
	p := check.New("LWW065", m.Name, m.At(d.Span, d.Got),
		"%s", recovery.ExplainDefaults(d.File, d.Got, ondisk.SaysBadDefaults))
	if m.Host().Remote() { // the file comes from the pod's definition
		return check.Problems{p.Harmless("the server exits before it opens any data")}
	}
	return check.Problems{p.FixedBy(recovery.CorrectDefaults(nil, d.File, d.Got))}
}

// checkTableNameCase reports a lower_case_table_names that differs from the dictionary's.
func checkTableNameCase(_ *state.Membership, m *ondisk.Model) check.Problems {
	x := m.Misfolded()
	if x == nil {
		return nil
	}
	p := check.New("LWW066", m.Name, m.At(x.At, x.Quote),
		"This node's data dictionary was created with %s, but the option file has a different value. "+
			"The server refuses to start, and the dictionary cannot be changed.", x.Option)
	return check.Problems{p.FixedBy(editOptions(m, []string{x.Option}, "set the value that the data dictionary was created with (LWW066)"))}
}

// checkOneTimeOptions reports options that were meant for one start. One edit removes all.
func checkOneTimeOptions(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	options := m.Forces()
	for _, o := range options {
		found = append(found, check.New("LWW047", m.Name, m.At(o.At, o.Name),
			"%s is still in the option file. The next start %s again.", o.Name, o.Does))
	}
	if len(found) > 0 {
		names := lists.Map(options, func(o ondisk.Force) string { return o.Name })
		found[0] = found[0].FixedBy(editOptions(m, names, "remove the options that were meant for one start only (LWW047)"))
	}
	return found
}

func editOptions(m *ondisk.Model, lines []string, why string) recovery.Action {
	return do.Configure{Path: m.Place(m.Host(), m.ConfFile), Options: lines, Why: why}.On(nil)
}

// checkVerifyChecksum reports that a start would cut the log before a damaged entry.
func checkVerifyChecksum(_ *state.Membership, m *ondisk.Model) check.Problems {
	v := m.Conf.WeSQL.SourceVerifyChecksum
	if !v.Set || !v.V || len(m.Bad) == 0 {
		return nil
	}
	return check.Problems{check.New("LWW048", m.Name, append(m.At(v.At, "source_verify_checksum"), m.QuoteDamage(m.Bad[0].File, parse.BadChecksum)...),
		"source_verify_checksum is on, and entry %s has a bad checksum: the server would truncate the log before it.",
		prose.Number(m.Bad[0].Index))}
}
