package backups

import (
	"path"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
)

// targetOf follows a symbolic link through the listed entries. It returns the path at which that ends, "" if the link
// leads out of the folder, to nothing, or in a circle.
func (c *census) targetOf(link *pathlist.Entry) string {
	const maxLinks = 1000 // backup-manager adds one to the chain in each night without a change
	for range maxLinks {
		dir := path.Dir(cleanPath(link))

		// An absolute link still names its neighbor after the folder was copied, or mounted elsewhere.
		var next *pathlist.Entry
		for _, name := range []string{path.Join(dir, link.LinksTo), path.Clean(link.LinksTo), path.Join(dir, path.Base(link.LinksTo))} {
			if e := c.entries[name]; e != nil && e.LinksTo == "" || e == nil && c.occupied[name] {
				return name
			} else if e != nil && e != link {
				next = e
				break
			}
		}

		if next == nil {
			return ""
		}
		link = next
	}
	return ""
}

// isLinkToListed reports whether a link counts as its target, which has a verdict or a note of its own.
func (c *census) isLinkToListed(link *pathlist.Entry) bool {
	name := c.targetOf(link)
	if name == "" || c.occupied[name] {
		return name != ""
	}

	// A link with the name of a backup must not pass for an unrelated file.
	target := c.entries[name]
	renamed := *target
	renamed.Path = link.Path
	return c.isMeantAsBackup(target) || !c.isMeantAsBackup(&renamed) && !c.isMeantAsMember(&renamed)
}
