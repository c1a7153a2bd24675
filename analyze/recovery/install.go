package recovery

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/kit/clutter"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
)

// A copy has the owners, modes and clutter of the machines and media that it came through: on
// exFAT or from Windows, everything is writable for everybody. So steps set all of them.

// DirectoryMode is the mode of the directories that steps install.
const DirectoryMode = 0o700

// fileMode is the mode of the files that steps install. In a container or pod, the server may have only their group.
func (h *Host) fileMode() int {
	if h.environment().numbered() {
		return 0o660
	}
	return 0o600
}

// Sanitize removes the clutter from a fresh copy of a directory, and sets its modes. dir is a word of a shell.
// It spares lost+found and what was set aside, so dir may be a mount point.
func (h *Host) Sanitize(dir string) shell.Code {
	return h.sanitized("find " + dir + "/" + ` \( -name lost+found -o -name '` + Aside + `*' \) -prune -o`)
}

// sanitized is Sanitize for the files that a find command visits.
func (h *Host) sanitized(find string) shell.Code {
	names := lists.Where(clutter.Patterns(), func(name string) bool { return name != clutter.LostAndFound })
	return shell.And(
		shell.Filled(slices.Concat([]string{find}, anyName(names), []string{"-prune -exec rm -r {} +"})...),
		shell.Cmd(find, Line("-type d -exec chmod %o {} +", DirectoryMode), Line("-o -type f -exec chmod %o {} +", h.fileMode())))
}

// anyName returns the parts of a test of find that matches any of the names.
func anyName(names []string) (parts []string) {
	for _, name := range names {
		parts = append(parts, prose.Either(parts == nil, `\( `, "-o ")+Line("-name %s", name))
	}
	if len(parts) > 0 {
		parts[len(parts)-1] += ` \)`
	}
	return parts
}

func (s *composer) withFileMode(word string) shell.Code {
	return shell.Cmd(Line("chmod %o ", s.Host.fileMode()) + word)
}

// modeOf is a word of a shell with the mode of a directory. The server of an image may have only its group: Bitnami's is 1001:0.
func modeOf(dir string) string { return `"$(stat -Lc %a ` + dir + `)"` }

// ownedLike gives a file the user and group of a model. The assignment fails if stat does: chown would accept an empty owner.
func ownedLike(model, options, file string) shell.Code {
	return shell.And(shell.Cmd("owner=$(stat -Lc %u:%g "+model+")"), shell.Cmd("chown "+options+`"$owner"`, file))
}

// owned gives Path, which the shell knows as word, to the user of the server. In a volume only numbers are
// known: those of the directory that was there, or of the one around it.
func (s *composer) owned(word string) shell.Code {
	h, p := s.Host, path.Clean(s.Path)
	like := func(file string) shell.Code { return ownedLike(file, "-R ", word) }
	switch {
	case s.isMountPoint(): // like what was set aside
		return shell.And(shell.Capture("old", shell.Pipe(shell.Cmd(h.findOriginals()), shell.Cmd("head -n 1"))), like(`"$old"`))
	case h.environment().numbered() && p == path.Clean(h.Data):
		return like(word + Aside)
	case h.environment().numbered():
		return like(s.at(path.Dir(p)))
	case h.Service.Owner == "" && s.Op == Place: // cp -a keeps the owner that the copy had
		return like(s.at(path.Dir(p)))
	case h.Service.Owner == "":
		return shell.Code{}
	}
	// A copy brings the SELinux label of where it was made, and the server may not read that.
	return shell.And(shell.Cmd(Line("chown -R %s", h.Service.Owner), word), shell.Cmd(prose.If(h.Labels, "restorecon -R %s", word)))
}
