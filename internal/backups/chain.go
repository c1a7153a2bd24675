package backups

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// Chain returns the backups to restore, the full one first. It is nil if an increment has no base.
func (b *Backup) Chain() (chain []*Backup) {
	for link := b; link != nil; link = link.Parent {
		chain = append(chain, link)
	}
	if slices.Reverse(chain); chain[0].Kind == Incremental {
		return nil
	}
	return chain
}

// bases returns the backups that --prepare accepts as the base of an increment: those in its own path of the command line first, and then the newest.
func (f *Folder) bases(b *Backup) []*Backup {
	bases := lists.Where(f.byToLSN[b.Record.FromLSN], func(base *Backup) bool {
		if base == b {
			return false
		}
		if b.Record.RunID != "" && base.Record.RunID == b.Record.RunID { // a copy of the increment, or a backup that it was applied to
			return false
		}
		return base.Record.LastLSN <= b.Record.LastLSN && (!base.addsNothing() || Compare(base, b) < 0)
	})
	distance := func(base *Backup) int {
		if base.Argument == b.Argument {
			return 0
		}
		return 1
	}
	slices.SortFunc(bases, func(x, y *Backup) int { return cmp.Or(distance(x)-distance(y), Compare(y, x)) })
	return bases
}

// addsNothing reports whether a backup is an increment of a server without a checkpoint since its base. Its LSN then fits other chains too.
func (b *Backup) addsNothing() bool {
	return b.Kind == Incremental && b.Record.FromLSN >= b.Record.ToLSN
}

// WhyNoBase says which link of its chain an increment lacks.
func (f *Folder) WhyNoBase(b *Backup) *pathlist.Defect {
	unread := lists.Where(f.List.Entries, func(e *pathlist.Entry) bool { return e.Defect != nil && e.Defect.IsLimit && e.LinksTo == "" })
	for _, other := range f.Backups {
		if other.Fault != nil && other.Fault.IsLimit {
			unread = append(unread, other.Entry)
		}
	}
	for _, e := range unread {
		if jobOf(e) == b.job {
			return &pathlist.Defect{Text: "its chain may need " + f.RelativePath(e) + ", which could not be opened", IsLimit: true}
		}
	}
	if b.Parent != nil {
		return &pathlist.Defect{Text: "the chain of its base " + b.Parent.Name + " is broken"}
	}
	all := f.Backups
	text := fmt.Sprintf("its base is missing: no backup ends at LSN %d, where this increment starts", b.Record.FromLSN)
	earlier := lists.Where(all, func(o *Backup) bool { return o.IsPhysical() && o.Record.HasLSNs && o.Record.ToLSN < b.Record.FromLSN })
	isPast := func(o *Backup) bool {
		return o.IsPhysical() && o.Record.IsPrepared() && o.Record.ToLSN >= b.Record.ToLSN
	}
	if prepared := lists.First(all, isPast); prepared != nil {
		text += ". It may have been applied to " + prepared.Name + " already"
	} else if len(earlier) > 0 {
		text += ". The gap in the chain is after " + slices.MaxFunc(earlier, Compare).Name
	} else if len(all) == 1 {
		text += ". Pass it together with the backups before it"
	}
	return &pathlist.Defect{Text: text}
}

// Link chooses the parent of an increment: the first base that isUsable accepts, or else the first. It opens other entries until there is one.
func (f *Folder) Link(ctx context.Context, b *Backup, isUsable func(*Backup) bool) {
	if b.isLinked || b.Kind != Incremental || !b.Record.HasLSNs || b.Record.FromLSN > b.Record.ToLSN {
		return
	}
	b.isLinked = true
	f.linking = append(f.linking, b)
	defer func() { f.linking = f.linking[:len(f.linking)-1] }()
	for ctx.Err() == nil {
		next := f.nextPossibleBase(b)
		if next == nil {
			break
		}
		if next.Kind == pathlist.Archive {
			f.Release(nil, next.In)
		}
		for _, it := range f.open(ctx, next) {
			if it.backup.Kind == Incremental && len(f.lookahead) < maxLookahead {
				f.lookahead = append(f.lookahead, it)
			}
		}
	}
	if bases := f.bases(b); len(bases) > 0 {
		b.Parent = cmp.Or(lists.First(bases, isUsable), bases[0])
	}
}

// nextPossibleBase returns the unopened entry that most likely has the base of an increment, nil if the search is over.
func (f *Folder) nextPossibleBase(b *Backup) (next *item) {
	bases := f.bases(b)
	if len(bases) > 0 && bases[0].Argument == b.Argument {
		return f.unopenedBetween(bases[0], b)
	}
	for _, items := range [][]*item{f.queue, f.skipped} {
		for _, it := range slices.Backward(items) {
			switch mayBePhysical := it.Kind == pathlist.Archive || it.Kind == pathlist.ToolBackup; {
			case it.isOpen || !mayBePhysical || len(bases) > 0 && it.Argument != b.Argument:
			case it.job == b.job:
				return it
			case next == nil:
				next = it
			}
		}
	}
	return next
}

// unopenedBetween returns an entry beside an increment that is later than a base which adds nothing, nil if there is none.
// It may be the full backup that has begun a new chain.
func (f *Folder) unopenedBetween(base, b *Backup) *item {
	if !base.addsNothing() {
		return nil
	}

	return lists.First(slices.Concat(f.queue, f.skipped), func(it *item) bool {
		mayBePhysical := it.Kind == pathlist.Archive || it.Kind == pathlist.ToolBackup
		isBetween := it.date.Estimate().After(base.listedTime.Estimate()) && it.date.Estimate().Before(b.listedTime.Estimate())
		return !it.isOpen && mayBePhysical && isBetween && path.Dir(placeOf(it.Entry)) == path.Dir(placeOf(b.Entry))
	})
}

// Assemble arranges a physical backup over its chain.
func (f *Folder) Assemble(ctx context.Context, b *Backup) (_ *mariabackup.Assembly, err error) {
	if a := f.assemblies[b]; a != nil || !b.IsPhysical() {
		return a, nil
	}
	var base *mariabackup.Assembly
	if b.Parent != nil {
		if base, err = f.Assemble(ctx, b.Parent); err != nil {
			return nil, err
		}
	} else {
		clear(f.assemblies) // another chain begins
	}
	files, err := b.files(ctx)
	if err != nil {
		return nil, err
	}
	f.assemblies[b], err = mariabackup.Assemble(ctx, files, b.Record, base)
	return f.assemblies[b], err
}

// Open returns a backup as the only node of an input, as of its last increment. With an empty name, the analysis names it.
func (f *Folder) Open(ctx context.Context, b *Backup, name string) (*pathlist.Input, error) {
	assembly, err := f.Assemble(ctx, b)
	if err != nil {
		return nil, err
	}
	if f.IsOfServer(b) { // the analysis would give it the name of its server
		name = b.Name
	}
	in, err := b.Isolate(ctx, name, assembly)
	if err == nil && name == "" {
		in.SetName(f.List.Paths[b.Argument].Name)
	}
	return in, err
}

// DefectsOf returns why rows that are read from a backup may be missing or outdated.
func (f *Folder) DefectsOf(ctx context.Context, b *Backup) (texts []string) {
	for _, link := range b.Chain() {
		lead := prose.If(link != b, "its base %s: ", link.Name)
		if link != b && link.Fault != nil { // the input reports its own
			texts = append(texts, lead+link.Fault.Text)
		}
		assembly, _ := f.Assemble(ctx, link) // Open reports the error
		if assembly == nil {
			continue
		}
		for _, d := range slices.Concat(link.Defects, assembly.Defects) {
			texts = append(texts, lead+d.Text)
		}
		if link == b && assembly.LacksBaseLog {
			texts = append(texts, "rows may be outdated: only a server can apply the redo log of its base. Prepare a copy of the chain first")
		}
	}
	return texts
}
