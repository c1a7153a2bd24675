package verify

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
	"github.com/lastwrite/lastwrite/report"
)

const (
	good      = report.BackupGood
	bad       = report.BackupBad
	unchecked = report.BackupUnchecked
)

// A subject is a good directory, its cluster and its origin, for a test to change.
type subject struct {
	*analyze.Node
	cluster analyze.Cluster
	data    analyze.Premise
	defect  *pathlist.Defect
}

func (s *subject) DataPremise() analyze.Premise { return s.data }
func (s *subject) Defect() *pathlist.Defect     { return s.defect }
func (s *subject) DescribeLink() string         { return "" }
func (s *subject) Clutter(string) []string      { return nil }

func newSubject(name string) *subject {
	s := &subject{data: analyze.DataPresent.Of("").Shown("it has tables", analyze.Quote("", parse.Span{File: "ibdata1"}, ""))}
	s.Node = &analyze.Node{Name: name, System: "galera", Start: analyze.Start{Outcome: analyze.Clean}, Model: s}
	s.cluster.Nodes = []*analyze.Node{s.Node}
	return s
}

func TestVerdictOnADirectory(t *testing.T) {
	type change = func(*subject)
	start := func(o analyze.Outcome) change { return func(s *subject) { s.Start.Outcome = o } }
	finding := func(node string, severity analyze.Severity, impact analyze.Impact) change {
		return func(s *subject) {
			s.cluster.Findings = append(s.cluster.Findings, analyze.Finding{Node: node, Severity: severity, Impact: impact})
		}
	}
	plan := func(base string, kind analyze.AnswerKind, losses ...analyze.Loss) change {
		return func(s *subject) { s.cluster.Plans = []analyze.Plan{{Base: base, Kind: kind, Loses: losses}} }
	}
	pages := func(s *subject) { s.Checked = []analyze.FileCheck{{File: "a"}} }
	damage := func(s *subject) { s.Damage = []parse.Damage{{Span: parse.Span{File: "a"}}} }
	peer := func(s *subject) { s.cluster.Nodes = append(s.cluster.Nodes, newSubject("n2").Node) }
	joins := func(s *subject) { s.Start = analyze.Start{Outcome: analyze.Refuses, Joins: true} }
	unread := func(s *subject) { s.cluster.Unread = &analyze.Unread{} }
	spare := func(s *subject) { s.data = analyze.DataPresent.Of("").Standing("a spare") }
	undecided := func(s *subject) { s.data = analyze.DataPresent.Of("").Unknown("why") }
	release := func(major int) change {
		return func(s *subject) { s.Release = analyze.Release{Server: analyze.ServerMariaDB, Series: [2]int{major, 3}} }
	}
	newer := func(s *subject) {
		s.cluster.Findings = append(s.cluster.Findings, analyze.Finding{ID: tooNew, Node: "n1"})
	}
	refuses := start(analyze.Refuses)
	unforeseen := start(analyze.Unknown)
	doubt := analyze.Impact{LossUnknown: "why"}
	lasting := finding("n1", analyze.Error, analyze.Impact{})
	editable := finding("n1", analyze.Error, analyze.Impact{Editable: true})
	for want, cases := range map[string]map[string][]change{
		good: {
			"intact pages":             {pages},
			"no forecast, and a plan":  {unforeseen, plan("n1", analyze.Begin)},
			"an untested release":      {release(14)},
			"only a warning":           {finding("n1", analyze.Warning, analyze.Impact{})},
			"a peer is unread":         {unread},
			"a spare beside a voter":   {spare, peer},
			"a warning":                {joins, peer, finding("n1", analyze.Warning, doubt)},
			"an error of another node": {joins, peer, finding("n3", analyze.Error, doubt)},
			"a doubt after an error":   {editable, plan("n1", analyze.Repair), finding("n1", analyze.Warning, doubt)},
			"it starts alone":          {lasting, joins, peer, plan("n1", analyze.Begin)},
			"it joins after an edit":   {refuses, editable, peer},
			"a loss of another node":   {refuses, plan("n1", analyze.Edit, analyze.Loss{Node: "n2"}), finding("n2", analyze.Error, doubt)},
			"later writes are unknown": {editable, plan("n1", analyze.Edit, analyze.Loss{Unknown: true})},
		},
		unchecked: {
			"a limit of the machine":           {func(s *subject) { s.defect = &pathlist.Defect{IsLimit: true} }},
			"a refusal in an untested release": {refuses, lasting, release(14)},
			"unread files":                     {refuses, unread},
			"a newer release":                  {newer},
			"no forecast":                      {unforeseen},
			"undecided data":                   {refuses, undecided},
		},
		bad: {
			"a damaged archive":             {func(s *subject) { s.defect = &pathlist.Defect{} }},
			"a refusal in a tested release": {refuses, lasting, release(11)},
			"bad pages in an untested one":  {refuses, pages, damage, release(14)},
			"a gap in an untested one":      {refuses, release(14), func(s *subject) { s.Gaps = true }},
			"a newer release and damage":    {refuses, lasting, newer},
			"a spare alone":                 {spare},
			"undecided data and an error":   {undecided, lasting},
			"no forecast and an error":      {unforeseen, editable, peer},
			"no forecast and a gap":         {unforeseen, func(s *subject) { s.Gaps = true }},
			"no forecast and bad pages":     {unforeseen, pages, damage},
			"an unexplained refusal":        {refuses, peer},
			"edits in another family":       {refuses, editable, peer, func(s *subject) { s.System = "cowsql" }},
			"a peer that refuses":           {joins, peer, func(s *subject) { s.cluster.Nodes[1].Start.Outcome = analyze.Refuses }},
			"a doubt behind an error":       {editable, plan("n1", analyze.Edit), finding("n1", analyze.Error, doubt)},
			"a refusal with a doubt":        {refuses, plan("n1", analyze.Edit), finding("n1", analyze.Warning, doubt)},
			"the plan of another node":      {refuses, plan("n2", analyze.Edit)},
			"a loss of the cluster":         {editable, plan("n1", analyze.Edit, analyze.Loss{})},
			"a refusal of unknown cost":     {refuses, plan("n1", analyze.Edit, analyze.Loss{Unknown: true})},
		},
	} {
		for name, changes := range cases {
			s := newSubject("n1")
			for _, apply := range changes {
				apply(s)
			}
			got := Clusters(report.Tool{}, []analyze.Cluster{s.cluster}, func(*analyze.Node) Origin { return s })
			assert.Equal(t, want, got.Nodes[0].Verdict, name)
		}
	}
}

func TestVerdictOnADump(t *testing.T) {
	compact := func(b *backups.Backup) { b.Summary = &sqldump.Summary{Head: b.Summary.Head, LacksEndMark: true} }
	for name, tt := range map[string]struct {
		change func(*backups.Backup)
		want   string
	}{
		"complete":            {func(*backups.Backup) {}, good},
		"mydumper":            {func(b *backups.Backup) { b.IsDir = true }, good},
		"unfinished mydumper": {func(b *backups.Backup) { compact(b); b.IsDir = true }, bad},
		"damaged archive":     {func(b *backups.Backup) { b.Fault = &pathlist.Defect{} }, bad},
		"UTF-16":              {func(b *backups.Backup) { b.Summary.IsUTF16 = true }, bad},
		"an error line":       {func(b *backups.Backup) { b.Summary.Flaw.Kind = "is an error message" }, bad},
		"no closing line":     {func(b *backups.Backup) { b.Summary.IsComplete = false }, bad},
		"altered values":      {func(b *backups.Backup) { b.Summary.Alteration.Kind = sqldump.LongValues }, bad},
		"undefined table":     {func(b *backups.Backup) { b.Summary.UndefinedLine = 1 }, bad},
		"only rows":           {func(b *backups.Backup) { b.Summary.UndefinedLine, b.Summary.Application.Tables = 1, 0 }, good},
		"unknown program":     {func(b *backups.Backup) { b.Summary.Program = ""; b.Summary.IsComplete = false }, unchecked},
		"another dialect":     {func(b *backups.Backup) { b.Summary.Program = ""; b.Summary.Flaw.Kind = sqldump.StrayText }, unchecked},
		"compact and empty":   {compact, bad},
		"compact":             {func(b *backups.Backup) { compact(b); b.Summary.Application.Tables = 1 }, unchecked},
	} {
		b := &backups.Backup{Entry: &pathlist.Entry{Path: "a.sql"}, Summary: &sqldump.Summary{IsComplete: true}}
		b.Summary.Program = sqldump.Mysqldump
		b.Summary.Application.Tables = 1
		tt.change(b)
		e := &examination{Backup: b, names: &analyze.Names{}}
		e.examineDump()
		assert.Equal(t, tt.want, e.conclude(fileIsReadable, runFinished).Verdict, name)
	}
}

func TestResultNeedsEveryPart(t *testing.T) {
	for r, want := range map[*Result]bool{
		{Backups: &report.Backups{Gaps: []report.LogGap{{}}}}:              true,
		{Backups: &report.Backups{Gaps: []report.LogGap{{IsFault: true}}}}: false,
		{Unmet: []string{"too old"}}:                                       false,
	} {
		r.settle()
		assert.Equal(t, want, r.Restorable, "%+v", r)
	}
}

func TestCaveatsOfADump(t *testing.T) {
	for want, change := range map[string]func(*backups.Backup){
		"":           func(*backups.Backup) {},
		"of 1 table": func(b *backups.Backup) { b.Summary.Application.Tables++ },
		"latin1":     func(b *backups.Backup) { b.Summary.LossyCharset = "latin1" },
		"no time":    func(b *backups.Backup) { b.HasTime = false },
	} {
		b := &backups.Backup{Entry: &pathlist.Entry{}, HasTime: true, Summary: &sqldump.Summary{IsComplete: true}}
		b.Summary.Program = sqldump.Mysqldump
		b.Summary.Application.Tables = 1
		b.Summary.Application.Dumped = 1
		change(b)
		e := &examination{Backup: b}
		e.examineDump()
		notes := slices.Concat(e.node.Caveats, e.node.Details)
		assert.Len(t, notes, min(len(want), 1))
		assert.Contains(t, strings.Join(notes, ""), want)
	}
}

func TestIncrementIsNoBetterThanItsBase(t *testing.T) {
	claim := runFinished.Of("")
	for want, premise := range map[string]analyze.Premise{good: claim.Standing("yes"), bad: claim.Contradicted("no"), unchecked: claim.Unknown("why")} {
		base := &backups.Backup{Kind: backups.Full, Verdict: &backups.Verdict{Basis: analyze.Basis{premise}}}
		e := &examination{Backup: &backups.Backup{Kind: backups.Incremental, Parent: base, Record: &mariabackup.Record{Checkpoints: "c", HasLSNs: true}}}
		e.examineParent(nil)
		assert.Equal(t, want, e.conclude(parentIsGood).Verdict)

		e = &examination{Backup: e.Backup}
		e.Record.HasLSNs = false
		e.examineParent(nil)
		assert.Empty(t, e.premises, "nothing links it to a base")
	}
}

func TestRecordShowsOnlyWhatItProves(t *testing.T) {
	for name, tt := range map[string]struct {
		record              mariabackup.Record
		fault               *pathlist.Defect
		defects             []mariabackup.Defect
		shown, contradicted int
	}{
		"prepared":     {record: mariabackup.Record{HasLSNs: true, Type: "log-applied"}, shown: 3},
		"no LSNs":      {},
		"cut archive":  {fault: &pathlist.Defect{}, contradicted: 1},
		"unfinished":   {record: mariabackup.Record{HasLSNs: true}, defects: []mariabackup.Defect{{Kind: mariabackup.Unfinished}}, contradicted: 1},
		"inconsistent": {record: mariabackup.Record{HasLSNs: true}, defects: []mariabackup.Defect{{Kind: mariabackup.Inconsistent}}, shown: 1, contradicted: 1},
	} {
		tt.record.Checkpoints = "c"
		e := &examination{Backup: &backups.Backup{Entry: &pathlist.Entry{}, Record: &tt.record, Fault: tt.fault}}
		e.examineRecord(tt.defects, false)
		assert.Len(t, analyze.Basis(e.premises).Texts(analyze.Shown), tt.shown, name)
		assert.Len(t, analyze.Basis(e.premises).Texts(analyze.Contradicted), tt.contradicted, name)
	}
}

func TestPartialBackupAndUnreadPages(t *testing.T) {
	examine := func(findings ...analyze.Finding) Node {
		s := newSubject("n1")
		s.cluster.Findings = findings
		s.cluster.Plans = []analyze.Plan{{Base: "n1"}}
		e := &examination{Backup: &backups.Backup{Entry: &pathlist.Entry{}, Record: &mariabackup.Record{Partial: true}, Verdict: &backups.Verdict{}}}
		require.NoError(t, new(Verifier).examineNode(t.Context(), e, &s.cluster, s.Node, pathlist.FromTree(source.List("", nil, nil, nil))))
		return e.conclude(directoryPremises...)
	}
	whole := examine()
	assert.Equal(t, good, whole.Verdict)
	assert.Len(t, whole.Basis, len(directoryPremises), "only --deep shows that the pages are intact")
	assert.Contains(t, strings.Join(whole.Caveats, ""), "limited to some")
	assert.Equal(t, bad, examine(analyze.Finding{ID: "LWG172", Node: "n1", Severity: analyze.Error}).Verdict)
}
