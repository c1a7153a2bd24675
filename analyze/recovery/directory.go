package recovery

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A data directory may be a symbolic link to another disk, or a mount point. A copy shows
// neither, so the commands that replace a directory find out when they run.

// resolved sets $d to the directory at a path, behind any symbolic link, and returns that word.
// It also works while the link dangles.
func (s *composer) resolved(p string) string {
	s.set("d", shell.Cmd(Line("readlink -f %s", path.Clean(p))))
	return `"$d"`
}

// keepsName reports whether a SetAside leaves the time out of the new name, so that later commands know it.
func (a Instruction) keepsName() bool { return (a.isRecreated || a.isReadLater) && !a.isMountPoint() }

// moveAside sets a file or a directory aside. Of a mount point the content is moved instead.
func (s *composer) moveAside() {
	file := s.at(s.Path)
	hasStagedCopy := s.Replacement != nil
	if s.From != "" && s.isPasted && s.Host.seesFiles() && !s.awaitsCopy { // otherwise see needsReplacement
		s.require(Guard{Code: testFile("-e", s.repaired())}, NeedsOutput)
	}
	if s.isRecreated && !s.isMountPoint() {
		file = s.resolved(s.Path)
	}
	if hasStagedCopy {
		s.requireStaged(file + prose.If(s.isMountPoint(), "/") + staged)
	}
	switch {
	case s.isMountPoint():
		s.do(s.Host.emptied(file, hasStagedCopy))
		if spared := s.Host.Spared; spared != "" {
			s.do(deletableBySST(file + "/" + Quote(spared) + " -maxdepth 0"))
		}
	case s.keepsName():
		s.requireFreeName(file)
		s.do(s.renamedAside(file))
	case s.List != "": // its paths begin in the data directory
		data := path.Clean(s.Host.Data)
		isThere := shell.Cmd("(cd " + s.at(data) + Line(` && test -e "$(tail -qn1 %s)")`, strings.TrimPrefix(path.Clean(s.List), data+"/")))
		s.do(shell.Or(isThere, step.SetAside(file)))
	default:
		s.setsAside = []string{file}
	}
}

// requireFreeName stops a pasted block if the name without a time is taken: nothing else tells a replacement from its original.
func (s *composer) requireFreeName(file string) {
	if s.isPasted {
		s.require(Guard{check: hasNoOriginal, args: arguments{file}}, hasNoOriginal.refusal)
	}
}

// renamedAside gives a file the name without a time, after requireFreeName.
func (s *composer) renamedAside(file string) shell.Code {
	if s.isPasted {
		return shell.Cmd("mv -T "+file, file+Aside)
	}
	return rotated(file)
}

// rotated renames a file to the name without a time. What an earlier recovery left under that name gets one.
func rotated(file string) shell.Code {
	isTaken := shell.Cmd("[ -e " + file + " ] && [ -e " + file + Aside + " ]")
	return shell.And(shell.If(isTaken, shell.Cmd("mv -T "+file+Aside, file+dated), shell.Code{}), shell.Cmd("mv -T "+file, file+Aside))
}

// emptied moves what a mount point holds into a new directory there, with the same owner: a state
// transfer reads every directory as the user of the server.
func (h *Host) emptied(root string, hasStagedCopy bool) shell.Code {
	spared := root + prose.If(h.Spared != "", "/%s", Quote(h.Spared))
	return shell.And(
		shell.And(shell.Cmd(prose.If(h.Spared != "", "mkdir -p %s", spared)), shell.Cmd("old=$(mktemp -d "+spared+"/"+Aside+"-XXXXXX)")),
		ownedLike(root, "", `"$old"`),
		shell.Cmd("find "+root+" -mindepth 1 -maxdepth 1 ! -name '"+Aside+"*'"+prose.If(h.Spared != "", " ! -name %s", Quote(h.Spared)),
			prose.If(hasStagedCopy, "! -name %s ", staged)+prose.If(h.Spared != "", "! -name 'before-recovery-*' ")+`-exec mv -t "$old" {} +`))
}

// emptiedForSST is emptied before a state transfer. No name survives both of MariaDB's methods, and a command line can override
// the option files, so hard links give the old files two names. Each method deletes one: rsync keeps lost+found, and mariabackup
// keeps *sst_in_progress (MariaDB/server scripts/wsrep_sst_rsync.sh FILTER, wsrep_sst_mariabackup.sh cpat; 10.5 to 11.8).
// Most other names that it keeps have a dot, on which mariadb-dump --all-databases fails.
// A donor's mariadb-backup does not look two levels deep, so it does not send them. The README is essential: for a directory
// without files the donor sends a db.opt, which stays on the joiner and fails its next SST (measured with 11.8).
func (h *Host) emptiedForSST(root string) shell.Code {
	if h.Spared == "" {
		return h.emptied(root, false)
	}
	spared := root + "/" + Quote(h.Spared)
	return shell.And(
		h.emptied(root, false),
		deletableBySST(spared),
		readableByDonor(),
		shell.And(shell.Cmd("links="+root+`/"${old##*.}-sst_in_progress"`), shell.Cmd("cp -al "+spared, `"$links"`)),
		shell.Say("echo", "Old data (ls -A). An SST by mariabackup spares this name.").With(`> "$links/README"`))
}

// deletableBySST gives the directories that find selects to $owner: an SST fails on one that it cannot delete.
// A helper pod without root cannot do that, and has made its directories as the server's user.
func deletableBySST(selection string) shell.Code {
	return shell.Or(shell.Cmd("find "+selection+" -type d", `-exec chown -f "$owner" {} +`), shell.Cmd("true"))
}

// readableByDonor gives root's files among the old ones to $owner. Debian's first start renames lost+found, after which an
// SST by rsync from this node reads it, and fails on a file such as mariadb_upgrade_info (measured with 11.8).
// A file with a second name may be outside of the directory too, and keeps its owner.
func readableByDonor() shell.Code {
	return shell.Or(shell.Cmd(`find "$old" -type f -user 0 -links 1`, `-exec chown -f "$owner" {} +`), shell.Cmd("true"))
}

// findOriginals is the start of a command that finds what emptied has moved.
func (h *Host) findOriginals() string {
	return Line("find %s -mindepth 2 -maxdepth 2 -path '*/"+Aside+"-*'", h.spared())
}

// renew sets a directory aside and leaves an empty one, on the same disk.
// A mount point cannot be renamed: its content moves to where a state transfer spares it. Without
// such a place, only the file Also does, so that the transfer replaces the rest.
func (s *composer) renew() {
	if s.isMountPoint() {
		s.do(s.Host.emptiedForSST(s.at(s.Path)))
		return
	}
	dir := s.resolved(s.Path)
	rename := shell.And(rotated(dir), shell.And(shell.Cmd("mkdir -m "+modeOf(dir+Aside), dir), s.owned(dir)))
	inPlace := s.Host.emptiedForSST(dir)
	switch {
	case s.Host.Spared == "" && s.Also == "":
		s.do(rename)
		return
	case s.Host.Spared == "":
		warning := shell.Say("echo", "This is a mount point: the SST will replace its files. Take a snapshot before the start.")
		inPlace = shell.Seq(warning, shell.Or(s.test(IsMissing(s.Also)), step.SetAside(s.at(s.Also))))
	}

	renew := shell.If(shell.Cmd("mountpoint -q "+dir), inPlace, rename)
	s.do(shell.Func{Name: "rename_and_recreate", Body: func(...string) shell.Code { return renew }}.Call())
}

// putBack copies a file from what was set aside of its directory.
func (s *composer) putBack() {
	h, dir, name := s.Host, path.Dir(s.Path), path.Base(s.Path)
	if h.Mounted() && dir == h.Mount {
		s.do(shell.Cmd(h.findOriginals(), Line("-name %s -exec cp -a -t %s {} +", name, dir)))
		return
	}
	s.do(shell.Cmd("cp -a "+s.resolved(dir)+Quote(Aside+"/"+name), s.resolved(dir)))
}

// carryOver copies the files named in Lines from the former content of a directory that renew has emptied.
func (s *composer) carryOver() {
	dir := s.resolved(s.Path)
	original := shell.Cmd("old=" + dir + Aside)
	if spared := s.Host.Spared; spared != "" {
		both := shell.Cmd("ls -dtc " + dir + Aside + " " + dir + "/" + Quote(path.Join(spared, Aside)) + "-* 2>/dev/null")
		original = shell.Capture("old", shell.Pipe(both, shell.Cmd("head -n 1")))
	}
	find := shell.Filled(slices.Concat([]string{"find . -maxdepth 2 ! -type d"}, anyName(s.Lines), []string{"-exec cp -a --parents -t " + dir + " {} +"})...)
	s.do(original, shell.If(shell.Cmd(`[ -d "$old" ]`), shell.Subshell(shell.And(shell.Cmd(`cd "$old"`), find)), shell.Code{}))
}
