package pathlist

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/clutter"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/mydumper"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// maxOtherFiles is how many unrecognized files of one input are listed. A backup folder has a few for each backup.
const maxOtherFiles = 100_000

// A search assigns the files of one input to entries.
type search struct {
	*Input
	ctx context.Context

	dataDirs   map[string]bool
	hosts      map[string]bool // the roots of the copied hosts
	hostParts  map[string]bool // their directories that lead to the data
	laterParts map[string]bool
	others     int
	siteDumps  []*Entry // see adoptSiteDumps
}

// A zone is the relation of a directory to the data directories.
type zone int

const (
	outsideHosts zone = iota
	besideData        // in a copied host: what is no backup belongs to the server
	aboveData         // in its var directory, or the like: all files belong to the server
)

func (l *List) search(ctx context.Context, in *Input) {
	s := &search{Input: in, ctx: ctx, dataDirs: map[string]bool{}, hosts: map[string]bool{}, hostParts: map[string]bool{}, laterParts: map[string]bool{}}
	in.surroundings = map[string][]string{}
	if in.form.Container == source.Stream {
		s.addDirectory(ToolBackup, ".")
		return
	}
	s.addDataDirectories()
	if !l.options.OnHost {
		s.visit(".", outsideHosts)
		s.adoptSiteDumps()
	}
}

func (s *search) addDataDirectories() {
	var found []pipeline.ChosenDirectory
	found, s.searchErr = pipeline.FindDirectories(s.Input, systems.All())
	byRoot := map[[2]string]*Entry{}
	for _, d := range found {
		data := path.Join(d.Dir, d.Data)
		listing := analyze.List(s.FS(), data)
		if !s.options.OnHost && (mariabackup.Recognize(s.FS(), data, listing) || mydumper.Recognize(s.FS(), data, listing)) {
			continue
		}
		key := [2]string{d.System, d.Dir}
		if byRoot[key] == nil {
			byRoot[key] = s.addDirectory(DataDirectory, d.Dir)
		}
		e := byRoot[key]
		e.Directories = append(e.Directories, d)
		e.describeDirectory(s.FS(), e.DataDir())
		first, _, _ := strings.Cut(d.Data, "/")
		s.dataDirs[data] = true
		s.hosts[d.Dir] = true
		s.hostParts[path.Join(d.Dir, first)] = true
	}
}

func (s *search) newEntry(kind Kind, name string) *Entry {
	return &Entry{Kind: kind, Path: s.pathOf(name), Argument: s.Argument, In: s.Input, Member: name}
}

func (s *search) addDirectory(kind Kind, dir string) *Entry {
	e := s.newEntry(kind, dir)
	e.IsDir = true
	if kind != DataDirectory {
		e.describeDirectory(s.FS(), dir)
	}
	return s.list.addEntry(e)
}

func (s *search) visit(dir string, z zone) {
	if s.dataDirs[dir] || clutter.Is(dir) || s.ctx.Err() != nil {
		return
	}
	if s.hostParts[dir] {
		z = aboveData
	} else if s.hosts[dir] {
		z = max(z, besideData)
	}
	listing, err := fs.ReadDir(s.FS(), dir)
	switch {
	case dir != "." && source.IsCompressedBackup(s.FS(), dir):
		s.addDirectory(Archive, dir)
		return
	case mariabackup.Recognize(s.FS(), dir, listing):
		s.addDirectory(ToolBackup, dir)
		return
	case mydumper.Recognize(s.FS(), dir, listing), isTabDirectory(s.FS(), dir, listing):
		s.addDirectory(Dump, dir)
		return
	case z != aboveData && s.isSite(dir, listing):
		if z == outsideHosts {
			s.addDirectory(Other, dir)
		}
		s.visitSite(dir, listing)
		return
	case z == besideData && len(listing) == 0 && s.isOfManticoreBackup(dir):
	case z == outsideHosts, z == besideData && len(listing) == 0:
		if e := s.addOtherDirectory(dir, listing, err); e.Defect != nil {
			return
		}
	}
	hasSettings := slices.ContainsFunc(listing, isSetting)
	for _, file := range listing {
		name := path.Join(dir, file.Name())
		isOther := false
		if file.IsDir() {
			s.visit(name, z)
		} else if z != aboveData && !s.laterParts[name] {
			isOther = !s.addFile(name, file, z)
		}
		if hasSettings && (isOther || isSetting(file)) {
			s.surroundings[dir] = append(s.surroundings[dir], name)
		}
	}
}

// isOfManticoreBackup reports whether a directory is one that manticore-backup creates even if it has nothing to put there.
func (s *search) isOfManticoreBackup(dir string) bool {
	return s.hosts[path.Dir(dir)] && analyze.List(s.FS(), path.Dir(dir)).File("versions.json")
}

// isSetting reports whether a directory entry may have the options of the backups beside it. These may name a key file there.
func isSetting(e fs.DirEntry) bool {
	return e.Name() == "etc" || e.Name() == "conf.d" || path.Ext(e.Name()) == ".cnf"
}

func (s *search) addOtherDirectory(dir string, listing analyze.Listing, err error) *Entry {
	e := s.addDirectory(Other, dir)
	e.HasStateFile = listing.File("grastate.dat")
	if err != nil {
		e.Defect = defectOf(&source.InputError{Path: e.Path, Problem: source.Unreadable, Err: err}, e.Path)
	} else {
		foreign := source.ForeignDirectory(s.FS(), dir)
		e.Defect = s.foreignDefect(dir, foreign, listing)
		e.IsForeign = e.Defect != nil
		e.IsRepository = foreign.IsRepository
	}
	return e
}

// dbctlName is the default name of an export, and of the only directory in it (canonical/microk8s scripts/wrappers/dbctl.py).
var dbctlName = regexp.MustCompile(`^backup-\d{4}(-\d\d){5}$`)

// foreignDefect returns nil unless a directory is a backup in a format that is not read.
func (s *search) foreignDefect(dir string, foreign source.Foreign, listing analyze.Listing) *Defect {
	fault := foreign.Fault
	if len(listing) == 0 && dbctlName.MatchString(dir) && path.Base(s.Path()) == dir+".tar.gz" {
		fault = "it holds no backup: the archive has only an empty directory, as microk8s dbctl writes it when it finds no keys"
	}

	switch {
	case fault != "":
		return &Defect{Err: errors.New(fault), Text: fault}
	case foreign.What != "":
		return limit(errors.New("it is " + foreign.What + "; " + foreign.Advice))
	}
	return nil
}

// isTabDirectory recognizes the output of mysqldump --tab: for a table, TABLE.sql with its definition and TABLE.txt with its rows.
func isTabDirectory(fsys fs.FS, dir string, listing analyze.Listing) bool {
	const maxAttempts = 3
	attempts := 0
	for _, e := range listing {
		table, suffix, isRows := strings.Cut(e.Name(), ".txt")
		if !isRows || attempts == maxAttempts {
			continue
		}
		if !listing.File(table + ".sql" + suffix) {
			continue
		}
		attempts++
		head := readHead(fsys, path.Join(dir, table+".sql"+suffix))
		isOfTable := slices.Contains([]string{table, frm.NameOfFile(table)}, sqldump.FirstTable(head)) // --dir encodes the names of its files
		if isOfTable && !bytes.Contains(head, []byte("-- Dumping data for table")) {
			return true
		}
	}
	return false
}

// readHead returns the first bytes of a file, below its compressions. The part before an error has to do.
func readHead(fsys fs.FS, name string) []byte {
	f, err := fsys.Open(name)
	if err != nil {
		return nil
	}
	defer f.Close()

	content, _, err := source.Decompress(f)
	if err != nil {
		return nil
	}
	defer content.Close()

	head, _ := io.ReadAll(io.LimitReader(content, sqldump.HeadSize))
	return head
}

// addFile lists a file, and reports whether it was recognized.
func (s *search) addFile(name string, file fs.DirEntry, z zone) bool {
	if s.others >= maxOtherFiles {
		s.isTruncated = s.isTruncated || z == outsideHosts
		return false
	}
	e := s.newEntry(Other, name)
	if info, err := file.Info(); err == nil {
		e.describe(info)
	}
	if file.Type().IsRegular() {
		s.identify(e)
	} else if e.LinksTo, _ = fs.ReadLink(s.FS(), name); e.LinksTo != "" {
		e.Defect = limit(errors.New("it is a symbolic link, which is not followed; pass it as a path of its own"))
	}
	if e.Kind == Other {
		s.others++
	}
	if z == besideData && !e.isBackupFile() && (e.Kind != Archive || !s.hosts[path.Dir(name)]) {
		return false
	}
	s.list.addEntry(e)
	return e.Kind != Other
}

// isBackupFile reports whether a file is a backup wherever it is.
func (e *Entry) isBackupFile() bool {
	isStream := e.Signature == source.StreamContent || e.Signature == source.MixedStreamContent
	if isStream || e.Signature == source.DumpContent {
		return true
	} else if e.Kind != Dump && !e.HasBackupName() {
		return false
	}
	isPlainScript := strings.HasSuffix(e.Path, ".sql") // a server has such files too
	return !isPlainScript || hasBackupHint(path.Join(path.Base(path.Dir(e.Member)), path.Base(e.Member)))
}

func (s *search) identify(e *Entry) {
	if err := e.identify(s.tree, e.Member); err != nil {
		e.Defect = defectOf(err, e.Member)
	}
	base := path.Base(e.Member)
	isPacked := e.Signature == source.TarContent || e.Signature == source.StreamContent || e.Signature == source.EncryptedContent
	if (isPacked || IsArchiveName(base)) && !serverArchive.MatchString(base) { // many other formats are zip files
		e.Kind = Archive
	}
	e.classify()
	if e.Kind != Archive && e.Kind != Dump {
		return
	}
	for _, part := range s.tree.LaterParts(e.Member) {
		s.laterParts[part] = true
		if e.Kind == Dump {
			e.LaterParts = append(e.LaterParts, part)
		}
	}
}
