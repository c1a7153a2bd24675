package wesql

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse"
)

// checkOptionFile reports an option file that the server cannot parse.
func checkOptionFile(_ *membership, m *model) check.Problems {
	d := m.Refused
	if d == nil {
		return nil
	}
	p := check.New("LWW065", m.Name, m.at(d.Span, d.Got),
		"%s", recovery.ExplainDefaults(d.File, d.Got, saysBadDefaults))
	if m.host().Remote() { // the file comes from the pod's definition
		return check.Problems{p.Harmless("the server exits before it opens any data")}
	}
	return check.Problems{p.FixedBy(recovery.CorrectDefaults(nil, d.File, d.Got))}
}

// checkTableNameCase reports a lower_case_table_names that differs from the dictionary's.
func checkTableNameCase(_ *membership, m *model) check.Problems {
	x := m.misfolded()
	if x == nil {
		return nil
	}
	p := check.New("LWW066", m.Name, m.at(x.At, x.Quote),
		"This node's data dictionary was created with %s, but the option file has a different value. "+
			"The server refuses to start, and the dictionary cannot be changed.", x.Option)
	return check.Problems{p.FixedBy(m.editOptions([]string{x.Option}, "set the value that the data dictionary was created with (LWW066)"))}
}

// checkOneTimeOptions reports options that were meant for one start. One edit removes all.
func checkOneTimeOptions(_ *membership, m *model) (found check.Problems) {
	options := m.forces()
	for _, o := range options {
		found = append(found, check.New("LWW047", m.Name, m.at(o.At, o.Name),
			"%s is still in the option file. The next start %s again.", o.Name, o.Does))
	}
	if len(found) > 0 {
		names := lists.Map(options, func(o force) string { return o.Name })
		found[0] = found[0].FixedBy(m.editOptions(names, "remove the options that were meant for one start only (LWW047)"))
	}
	return found
}

func (m *model) editOptions(lines []string, why string) recovery.Action {
	return do.Configure{Path: m.place(m.host(), m.ConfFile), Options: lines, Why: why}.On(nil)
}

// checkVerifyChecksum reports that a start would cut the log before a damaged entry.
func checkVerifyChecksum(_ *membership, m *model) check.Problems {
	v := m.Conf.WeSQL.SourceVerifyChecksum
	if !v.Set || !v.V || len(m.bad) == 0 {
		return nil
	}
	return check.Problems{check.New("LWW048", m.Name, append(m.at(v.At, "source_verify_checksum"), m.damage(m.bad[0].File, parse.BadChecksum)...),
		"source_verify_checksum is on, and entry %s has a bad checksum: the server would truncate the log before it.",
		prose.Number(m.bad[0].Index))}
}
