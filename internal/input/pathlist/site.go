package pathlist

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/mydumper"
)

var backupWord = regexp.MustCompile(`(?i)backup|dump|export`)

// HasBackupWord reports whether a path says that it holds a backup.
func HasBackupWord(name string) bool { return backupWord.MatchString(name) }

// hasBackupHint reports whether a path says that it holds a backup, or when it was made.
func hasBackupHint(name string) bool { return backupWord.MatchString(name) || date.MatchString(name) }

var (
	// codeDirectory and scriptName are where applications keep the SQL with which they install and update themselves.
	codeDirectory = regexp.MustCompile(`^(?:.*/)?(?:modules|plugins|components|extensions|themes|vendor|migrations?|updates|upgrades)/(.*)`)
	scriptName    = regexp.MustCompile(`(?i)^(un)?install\b`)
)

// isScript reports whether a file without the header of a dump is part of an application, also where isSite finds no root.
func isScript(member string) bool {
	if path.Ext(member) != ".sql" {
		return false
	}
	if m := codeDirectory.FindStringSubmatch(member); m != nil {
		return !backupWord.MatchString(m[1]) // plugins keep their dumps there too
	}
	return scriptName.MatchString(path.Base(member))
}

// HasBackupName reports whether a file can only be meant as a backup, whatever it holds.
func (e *Entry) HasBackupName() bool { return !e.IsScript && IsBackupName(e.Path, e.Size) }

// isSite reports whether a directory is the root of a web site or an application. A path of the command line never is.
func (s *search) isSite(dir string, listing analyze.Listing) bool {
	if dir == "." && s.Archive == nil {
		return false
	}
	if slices.Contains([]string{"public_html", "htdocs", "httpdocs", "wwwroot", "node_modules"}, path.Base(dir)) {
		return true
	}
	// An index.php alone may only keep a web server from listing the backups beside it.
	hasCode := slices.ContainsFunc(listing, func(e fs.DirEntry) bool { return e.Name() != "index.php" && path.Ext(e.Name()) == ".php" })
	return hasCode && listing.File("index.php") || listing.File("wp-config.php", "composer.json", "package.json", "manage.py", "Gemfile")
}

// visitSite lists the backups that were put into a site. Its own files are neither opened nor listed, although it may have
// SQL scripts and archives: a backup lies in its root, or has a path that says what it is.
func (s *search) visitSite(root string, listing analyze.Listing) {
	var visit func(below string, listing analyze.Listing)
	visit = func(below string, listing analyze.Listing) {
		for _, file := range listing {
			if !file.IsDir() && !mayBePacked(file.Name()) || s.ctx.Err() != nil {
				continue
			}
			inner := path.Join(below, file.Name())
			name := path.Join(root, inner)
			if !file.IsDir() {
				s.addSiteFile(name, file, inner)
				continue
			}
			switch files := analyze.List(s.FS(), name); {
			case s.hosts[name], s.dataDirs[name]:
				s.visit(name, besideData)
			case mariabackup.Recognize(s.FS(), name, files):
				s.addDirectory(ToolBackup, name)
			case mydumper.Recognize(s.FS(), name, files):
				s.addDirectory(Dump, name)
			default:
				visit(inner, files)
			}
		}
	}
	visit(".", listing)
}

// addSiteFile lists a file that may be a backup. inner is its path in the site.
func (s *search) addSiteFile(name string, file fs.DirEntry, inner string) {
	depth := strings.Count(inner, "/")
	isLikely := depth == 0 || hasBackupHint(inner)
	if !isLikely && depth > 1 || s.laterParts[name] || !file.Type().IsRegular() {
		return
	}
	e := s.newEntry(Other, name)
	if info, err := file.Info(); err == nil {
		e.describe(info)
	}
	s.identify(e)
	isFailedRun := depth > 0 && backupWord.MatchString(path.Dir(inner)) && isDated(inner)
	switch {
	case isFailedRun, isLikely && e.Kind != Other && e.Signature != source.OtherContent:
		s.list.addEntry(e)
	case e.Signature == source.DumpContent:
		s.siteDumps = append(s.siteDumps, e)
	}
}

// adoptSiteDumps lists dumps such as db/shop.sql in a site, if the input has no other backup. Beside one, they are the site's own.
func (s *search) adoptSiteDumps() {
	if s.recognized == 0 {
		for _, e := range s.siteDumps {
			s.list.addEntry(e)
		}
	}
}
