package verify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/report"
)

// A Verifier decides whether the backups of a folder can be restored with all their data.
type Verifier struct {
	Options analyze.Options
	// RewritesStatements says that the command takes the rows of a dump, and does not pass its statements to a server as they are.
	RewritesStatements bool

	folder *backups.Folder
	nodes  map[*backups.Backup]Node
	names  analyze.Names // see report.Backups
}

// NewVerifier returns a verifier that analyzes each backup with these options.
func NewVerifier(f *backups.Folder, o analyze.Options) *Verifier {
	return &Verifier{Options: o, folder: f, nodes: map[*backups.Backup]Node{}}
}

// An examination is the assessment of one backup.
type examination struct {
	*backups.Backup
	assessment

	names              *analyze.Names // in its texts
	rewritesStatements bool
}

// Verify gives a backup its verdict unless it has one, and reports whether it is good.
func (v *Verifier) Verify(ctx context.Context, b *backups.Backup) bool {
	if b.Verdict != nil {
		return b.IsGood()
	}
	b.Verdict = &backups.Verdict{}
	e := &examination{Backup: b, names: &v.names, rewritesStatements: v.RewritesStatements}
	e.isOfBackup = true
	e.node = Node{Name: b.Name, Path: b.Path, System: b.System(), Position: "-"}
	required := []analyze.PremiseID{fileIsReadable}
	switch {
	case b.Kind == backups.Dump:
		required = append(required, runFinished)
		v.folder.Release([]*backups.Backup{b})
		b.ReadDump(ctx)
		b.AddQuotedNames(&v.names)
		e.examineDump()
	case b.Fault != nil && (b.Fault.IsLimit || !b.IsPhysical()):
		e.addDefect(fileIsReadable, b.Fault, path.Base(b.Path))
	case b.Kind == backups.Copy:
		required = directoryPremises
		v.folder.Release([]*backups.Backup{b})
		if err := v.examineFiles(ctx, e); err != nil {
			e.leaveOpen(fileIsReadable, err.Error())
		}
	default:
		required = append(required, runFinished, recordAgrees, parentIsGood, canBePrepared, serverStarts, analyze.DataPresent, pagesAreIntact)
		v.folder.Link(ctx, b, func(base *backups.Backup) bool { return v.Verify(ctx, base) })
		v.folder.Release([]*backups.Backup{b})
		v.examinePhysical(ctx, e)
	}
	if b.Fault == nil {
		v.examineChecksum(ctx, e)
	}
	e.withdrawIfUnread()
	n := e.conclude(required...)
	b.Name = n.Name
	b.Verdict.Basis = n.Basis
	b.Verdict.IsLive = n.Live
	b.Verdict.Reason = prose.If(!n.Restorable, "%s", n.How)
	b.Verdict.Damage = prose.If(!n.Restorable, "%s", e.describeDamage())
	b.Verdict.Fault = e.fault
	v.nodes[b] = n
	return b.IsGood()
}

// withdrawIfUnread replaces the faults of a backup of which a file could not be opened: the checks take that for a missing or damaged one.
func (e *examination) withdrawIfUnread() {
	if !e.HasDataFiles() || e.Fault != nil || len(analyze.Basis(e.premises).Texts(analyze.Contradicted)) == 0 {
		return
	}
	for b := e.Backup; b != nil; b = b.Parent {
		if unread := b.In.UnreadBelow(b.Member); unread != "" && b.Fault == nil {
			e.premises, e.node.Problems, e.damagedFiles, e.fault = nil, nil, nil, ""
			e.leaveOpen(fileIsReadable, unread)
			return
		}
	}
}

// checksumMatches is a premise only where a checksum file is beside the backup.
const checksumMatches analyze.PremiseID = "backup-checksum"

func (v *Verifier) examineChecksum(ctx context.Context, e *examination) {
	switch list, matches, err := v.folder.CompareChecksum(ctx, e.Backup); {
	case err != nil:
		e.leaveOpen(checksumMatches, "its checksum could not be computed: "+err.Error())
	case matches:
		e.show(checksumMatches, "the file has the checksum that "+list+" states", list)
	case list != "":
		e.contradict(checksumMatches, "the file does not have the checksum that "+list+" states", list)
	}
}

// examineLogEnd reads the redo log on its own, and reports whether it is damaged.
func (e *examination) examineLogEnd(ctx context.Context) bool {
	defects := e.ReadLogDefects(ctx)
	if len(defects) > 0 {
		e.premises = slices.DeleteFunc(e.premises, func(p analyze.Premise) bool { return p.ID == recordAgrees || p.ID == runFinished })
		e.examineRecord(defects, true)
	}
	return len(defects) > 0
}

func (v *Verifier) examinePhysical(ctx context.Context, e *examination) {
	e.examineParent(v.folder)
	if e.Chain() == nil {
		e.examineRecord(e.Defects, false)
		return
	}
	assembly, err := v.folder.Assemble(ctx, e.Backup)
	if err != nil {
		e.leaveOpen(fileIsReadable, err.Error())
		return
	}
	if unread := e.In.UnreadBelow(e.Member); unread != "" && e.Fault == nil { // it would be taken for a missing file
		e.leaveOpen(fileIsReadable, unread)
		return
	}
	e.examineRecord(slices.Concat(e.Defects, assembly.Defects), true)
	if e.Fault != nil || len(assembly.Defects) > 0 || e.Parent != nil && !e.Parent.IsGood() {
		return // the analysis would only list the consequences
	}
	if v.Options.Deep && e.Kind == backups.Incremental {
		e.examineDeltas(ctx, assembly, v.isSkipped)
	}
	if assembly.LacksBaseLog {
		e.examineUnassembled()
		e.examineLogEnd(ctx)
	} else if err := v.examineFiles(ctx, e); err != nil {
		e.leaveOpen(serverStarts, err.Error())
	}
	if needsStart := !v.folder.ForRows || v.folder.ForRestore; v.Options.Deep && needsStart {
		e.examineBinaryLogs(ctx, assembly)
	}
	if e.Parent != nil && e.Record.Process() != e.Parent.Record.Process() {
		e.addCaveat("the server was restarted or replaced since its base; if it received an SST or is another node, take a full backup")
	}
	if !v.Options.Deep {
		e.premises = append(e.premises, pagesAreIntact.Of("").Standing("the pages of the tables are intact; --deep=false has skipped them"))
	}
}

func (e *examination) examineParent(f *backups.Folder) {
	switch {
	case e.Kind != backups.Incremental:
		e.show(parentIsGood, "a full backup needs no other", e.Record.Checkpoints)
	case !e.Record.HasLSNs: // a defect says why
	case e.Chain() == nil:
		e.addDefect(parentIsGood, f.WhyNoBase(e.Backup), e.Record.Checkpoints)
	case e.Parent.Outcome() == report.BackupUnchecked:
		e.leaveOpen(parentIsGood, "its base "+e.Parent.Name+" was not checked")
	case !e.Parent.IsGood():
		e.contradict(parentIsGood, "its base "+e.Parent.Name+" cannot be restored", e.Record.Checkpoints)
	default:
		e.show(parentIsGood, fmt.Sprintf("its base %s has no known fault, and ends at its from_lsn %d", e.Parent.Name, e.Record.FromLSN), e.Record.Checkpoints)
	}
}

// examineRecord settles the premises that the backup's own record and the needs of --prepare decide.
func (e *examination) examineRecord(defects []mariabackup.Defect, isAssembled bool) {
	r := e.Record
	if e.Fault != nil {
		e.addDefect(fileIsReadable, e.Fault, path.Base(e.Path))
	}
	premises := map[mariabackup.DefectKind]analyze.PremiseID{
		mariabackup.Unfinished: runFinished, mariabackup.Inconsistent: recordAgrees, mariabackup.Unpreparable: canBePrepared,
	}
	isRefuted := map[mariabackup.DefectKind]bool{}
	for _, d := range defects {
		isRefuted[d.Kind] = true
		e.contradict(premises[d.Kind], d.Text, d.File)
		e.node.Problems = append(e.node.Problems, Problem{prose.Either(d.Kind == mariabackup.Unfinished, "LWG170", "LWG171"), prose.Sentence(d.Text) + "."})
	}
	if isRefuted[mariabackup.Unfinished] || !r.HasLSNs {
		return
	}
	e.show(runFinished, "the tool wrote its record, which it does last", r.Checkpoints, r.Info)
	if len(defects) > 0 {
		return
	}
	reach := fmt.Sprintf("the redo log reaches last_lsn %d", r.LastLSN)
	e.show(recordAgrees, prose.Either(r.IsPrepared(), "--prepare has applied the redo log", reach), r.Checkpoints)
	switch {
	case r.IsPrepared():
		e.show(canBePrepared, "it is prepared", r.Checkpoints)
	case isAssembled:
		e.show(canBePrepared, "the options, logs and tablespaces that --prepare needs are there", mariabackup.OptionFile)
	}
}

// examineUnassembled is for an increment whose base has a redo log that only a server can apply.
func (e *examination) examineUnassembled() {
	const condition = "the increment fits its base; lastwrite cannot apply that redo log, which is encrypted or of MySQL"
	e.show(fileIsReadable, "the record and the lists of pages were read", e.Record.Checkpoints)
	e.show(analyze.DataPresent, "each list of changed pages has its tablespace in the base", "ibdata1.delta")
	e.premises = append(e.premises, serverStarts.Of("").Standing(condition))
	e.node.How = "can be restored: apply it to " + e.Parent.Name
	e.node.Position = cmp.Or(e.Describe(), "-")
	e.node.Caveats = append(e.node.Caveats, "tables were not compared with the dictionary: only a server can apply the redo log of the base")
}

// examineFiles analyzes the backup as a data directory: a physical one as --prepare arranges it.
func (v *Verifier) examineFiles(ctx context.Context, e *examination) error {
	in, err := v.folder.Open(ctx, e.Backup, prose.If(!v.folder.IsOnly(e.Backup), "%s", e.Name))
	if err != nil {
		return err
	}
	if dirs, _ := in.Chosen(); len(dirs) == 0 { // an error leaves none
		return e.examineUnrecognized(in.FS())
	}
	in.WithoutDigests()
	result, err := pipeline.Run(ctx, []analyze.Source{in}, systems.All(), v.Options)
	if err != nil {
		return err
	}
	if len(result.Problems) > 0 {
		e.leaveOpen(fileIsReadable, cmp.Or(in.UnreadBelow("."), result.Problems[0].Err.Error()))
		return nil
	}
	current := lists.First(result.Read, func(n analyze.ReadNode) bool { return path.Join(n.Candidate.Dir, n.Candidate.Data) == e.DataDir() })
	for i := range result.Clusters { // a Manticore server may be in several
		for _, n := range result.Clusters[i].Nodes {
			for _, name := range n.Names {
				v.names.Add(name.Kind, name.Text)
			}
			isCurrent := current.Node == nil || n.Name == current.Node.Name // a directory of empty files is not read
			if isCurrent && err == nil {
				err = v.examineNode(ctx, e, &result.Clusters[i], n, in)
			}
		}
	}
	return err
}

// examineUnrecognized is for a backup that no family takes for a data directory. The error says why it was not checked.
func (e *examination) examineUnrecognized(files fs.FS) error {
	const usual = "ibdata1"
	name := usual
	if e.IsPhysical() {
		name = cmp.Or(e.Record.SystemFile, usual)
	}

	if _, err := fs.Stat(files, path.Join(e.Member, name)); err != nil {
		e.contradict(analyze.DataPresent, "the system tablespace ("+name+") is missing", name)
		return nil
	}
	if name != usual {
		return errors.New("lastwrite cannot read a backup whose system tablespace is not named ibdata1; test it with a restore")
	}
	return errors.New("it is not a backup of MariaDB or of a Galera node; test it with a restore")
}

func (v *Verifier) examineNode(ctx context.Context, e *examination, c *analyze.Cluster, n *analyze.Node, in *pathlist.Input) error {
	if e.Kind == backups.Incremental {
		n.Checked = append(n.Checked, e.node.Checked...) // its .delta files
	}
	hasOwnDefect := e.IsPhysical() && slices.ContainsFunc(errorFindings(c, n), func(p Problem) bool { return p.ID == "LWG171" })
	if len(e.Defects) > 0 || hasOwnDefect && e.examineLogEnd(ctx) { // the other findings follow from these
		e.describe(c, n)
		return nil
	}
	if partial := lists.First(errorFindings(c, n), func(p Problem) bool { return p.ID == "LWG172" }); partial.ID != "" {
		e.describe(c, n)
		e.contradict(analyze.DataPresent, "only some tables were backed up")
		e.node.Problems = []Problem{partial}
		return nil
	}
	isSound := e.assessDirectory(c, n, in)
	e.Verdict.Position = n.Position
	if s, ok := galera.SourcesOf(n); ok && !s.History.IsZero() && s.HasPosition {
		e.Verdict.History = s.History.String()
		e.Verdict.Seqno = uint64(s.Lower)
		e.Verdict.HasSeqno = n.Position.Bound == analyze.Exact
	} else if !c.Units.Seqnos && n.Position.Bound != analyze.None {
		e.Verdict.Position.History = "" // its ID is valid in one analysis only
		e.Verdict.Reach = "entry " + prose.Number(n.Position.Index)
	}
	if !isSound || !e.IsPhysical() {
		return nil
	}
	e.examinePosition(n)
	if e.Record.Partial {
		e.node.Caveats = append(e.node.Caveats, "the backup was limited to some databases or tables; no InnoDB table is missing, but others may be")
	}
	if !v.Options.Deep {
		return nil
	}
	isBad := func(count analyze.PageCount) bool { return innodb.Kind(count.Kind) == innodb.Bad }
	for _, file := range n.Checked { // --prepare fails where a server would use a doublewrite copy (measured with MariaDB 10.11)
		if file.Damaged > 0 && slices.ContainsFunc(file.Kinds, isBad) {
			e.contradict(pagesAreIntact, file.File+" has damaged pages", file.File)
		}
	}
	if e.Kind != backups.Incremental {
		e.show(pagesAreIntact, "the pages of "+prose.Count(len(n.Checked), "file")+" were checked", path.Base(e.Path))
	}
	return e.examineRecovery(ctx, n, v.isSkipped)
}

func (e *examination) examineDeltas(ctx context.Context, assembly *mariabackup.Assembly, isSkipped func(file string) bool) {
	pages, defects := assembly.CheckDeltas(ctx, isSkipped)
	for _, file := range slices.Sorted(maps.Keys(pages)) {
		kinds := []analyze.PageCount{{Kind: "changed", Pages: pages[file]}}
		e.node.Checked = append(e.node.Checked, analyze.FileCheck{File: file, Pages: pages[file], Kinds: kinds})
	}
	for _, d := range defects {
		e.contradict(pagesAreIntact, d.Text, d.File)
	}
	if len(defects) == 0 {
		e.show(pagesAreIntact, "the pages of "+prose.Count(len(pages), ".delta file")+" were checked", "ibdata1.delta")
	}
}
