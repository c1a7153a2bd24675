package choice

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// holders returns the inputs that have one of the entries, or are one, or contain an archive that does.
func holders(entries []*pathlist.Entry) map[*pathlist.Input]bool {
	holds := map[*pathlist.Input]bool{}
	for _, e := range entries {
		for in := cmp.Or(e.Content, e.In); in != nil; in = in.Outer {
			holds[in] = true
		}
	}
	return holds
}

func entriesOf(list []*backups.Backup) []*pathlist.Entry {
	return lists.Map(list, func(b *backups.Backup) *pathlist.Entry { return b.Entry })
}

func rootOf(in *pathlist.Input) *pathlist.Input {
	for in.Outer != nil {
		in = in.Outer
	}
	return in
}

// addMembers adds the bundles, the inputs with members, and those of the others that searchesTexts selects.
// The analysis looks for logs and state files in these.
func (c *chooser) addMembers(ctx context.Context, searchesTexts func(*pathlist.Input) bool) error {
	f := c.folder
	hasBackups := holders(entriesOf(f.Backups))
	hasMembers := map[*pathlist.Input]bool{}
	for _, e := range f.Members {
		name := ""
		if hasBackups[e.In] && e.In.Name() != "" {
			name = path.Join(e.In.Name(), e.Member)
		}
		e.In.Choose(e, name)
		hasMembers[e.In] = true
	}
	hasLogs := holders(lists.Map(f.Logs, func(l *logs.Log) *pathlist.Entry { return l.Entry }))
	for _, in := range f.List.Inputs {
		isArchived := hasBackups[in] || hasLogs[in] && len(f.Backups) > 0
		if in.Stored == nil && !hasMembers[in] && !searchesTexts(in) {
			continue
		}
		if _, err := in.Files(ctx); err != nil {
			return err
		}
		if isArchived && !hasMembers[in] {
			in = in.Texts()
		}
		c.explained[in] = isArchived
		c.Inputs = append(c.Inputs, in)
	}
	c.passNamesInward()
	c.noteUnopened()
	return nil
}

// outsideBackupFolders selects the inputs whose texts may be about members. Those beside backups are the logs of the backup job.
func (c *chooser) outsideBackupFolders() func(*pathlist.Input) bool {
	f := c.folder
	hasFiles := holders(entriesOf(lists.Where(f.Backups, (*backups.Backup).HasDataFiles)))
	hasBackups := holders(entriesOf(f.Backups))
	return func(in *pathlist.Input) bool {
		isBackupFile := hasBackups[in] && (in.Kind() == source.File || in.Outer != nil)
		return !hasFiles[rootOf(in)] && !isBackupFile && !f.IsBesideMembers(in)
	}
}

// passNamesInward gives the NAME= of a path to the only archive or bundle in it.
func (c *chooser) passNamesInward() {
	nested := map[int][]*pathlist.Input{}
	for _, in := range c.folder.List.Inputs {
		if in.Outer != nil {
			nested[in.Argument] = append(nested[in.Argument], in)
		}
	}
	for argument, inputs := range nested {
		if len(inputs) == 1 {
			inputs[0].SetName(c.folder.List.Paths[argument].Name)
		}
	}
}

// noteUnopened records the other entries that could not be opened. The inputs of the analysis report their own files.
func (c *chooser) noteUnopened() {
	for _, e := range slices.Concat(c.folder.Ignored, entriesOf(c.folder.Absent)) {
		switch {
		case e.Defect == nil || e.LinksTo != "" || e.IsArgument():
		case e.IsRepository && len(c.folder.Backups) > 0: // the verification has a note
		case e.Kind == pathlist.Archive:
			c.unused = append(c.unused, e)
		case e.IsDir && !slices.Contains(c.Inputs, e.In):
			c.unread = append(c.unread, report.Note{Severity: analyze.Error, Path: e.Path, Text: e.Defect.Text})
		}
	}
}

// isBundleOfBackups selects one input of each such bundle.
func isBundleOfBackups(in *pathlist.Input) bool {
	return in.Stored != nil && in.Stored.Number == 0 && len(in.Stored.From.Manifest.Verification) > 0
}

// recallBundles adds what the bundles say about the backups that they were made from.
func (c *chooser) recallBundles() error {
	for _, in := range c.Inputs {
		if !isBundleOfBackups(in) {
			continue
		}
		from := in.Stored.From
		if c.Target.IsSet() && c.Target.Text != from.Manifest.Until {
			return fmt.Errorf("%s is a bundle, but --until needs the backups and binary logs\nwhere they are, run: %s", from.Path,
				recovery.Line("lastwrite bundle BACKUP --until %s -o FILE.tar.zst", c.Target.Text))
		}
		c.BundledUntil = cmp.Or(c.BundledUntil, from.Manifest.Until)
		stored, err := verify.Decode(from.Manifest.Verification)
		if err != nil {
			return fmt.Errorf("%s: %w", from.Path, err)
		}
		c.Verification = stored.Merge(c.Verification)
		c.Omitted = append(c.Omitted, from.Manifest.Omitted...)
		for _, n := range from.Manifest.BackupNotes {
			c.BackupNotes = append(c.BackupNotes, report.Note{Severity: n.Severity, Path: n.Path, Text: n.Text})
		}
	}
	return nil
}

// omitUnusedServers leaves out freshly installed MariaDB servers on the hosts of another family, unless any other has data or a backup.
func (c *chooser) omitUnusedServers(ctx context.Context) {
	f := c.folder
	isNeeded := func(e *pathlist.Entry) bool {
		isNeighbour := func(o *pathlist.Entry) bool { return o.In == e.In && o.Member == e.Member && o.System() != e.System() }
		if len(e.Directories) != 1 || !slices.ContainsFunc(f.Members, isNeighbour) {
			return true
		}
		files, err := e.In.Files(ctx) // addMembers reports the error
		if err == nil {
			files, err = fs.Sub(files, e.Member)
		}
		return err != nil || !systems.IsUnused(files, e.Directories[0].Data)
	}
	isMariaDB := func(e *pathlist.Entry) bool { return e.System() == "galera" }
	servers := lists.Where(f.Members, isMariaDB)
	if slices.ContainsFunc(entriesOf(f.Backups), isMariaDB) || slices.ContainsFunc(servers, isNeeded) {
		return
	}
	for _, e := range servers {
		c.note(analyze.Warning, path.Join(e.Path, e.Directories[0].Data), "not analyzed: this MariaDB has no user tables and no cluster")
	}
	f.Members = slices.DeleteFunc(slices.Clone(f.Members), isMariaDB)
}
