package choice

import (
	"path"
	"path/filepath"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// loneArchive returns the path of the only member if that is an archive which is named or kept like a backup, and otherwise "".
// Nothing in it tells the last state of a server from that of some night.
func (c *chooser) loneArchive() string {
	f := c.folder
	if c.Copies != backups.ByName || len(f.Members) != 1 || len(f.Backups) > 0 {
		return ""
	}
	if f.Members[0].System() != "galera" || f.Members[0].In.Archive == nil {
		return ""
	}
	if name := path.Clean(filepath.ToSlash(f.Members[0].In.Path())); backups.IsNamedLikeBackup(name) {
		return name
	}
	return ""
}

// bundledLoneArchive is loneArchive for a bundle of such an archive. --backup does not settle it: the restore needs
// the archive itself.
func (c *chooser) bundledLoneArchive() string {
	bundled := lists.First(c.Inputs, func(in *pathlist.Input) bool { return in.Stored != nil })
	if c.Copies == backups.AsMembers || bundled == nil {
		return ""
	}
	return bundled.Stored.From.Manifest.LoneArchive
}
