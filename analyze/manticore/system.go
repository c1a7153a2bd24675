package manticore

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// System is the Manticore family.
type System struct{}

var (
	_ analyze.Configurable = System{}
	_ analyze.Scattered    = System{}
)

// Name returns "manticore".
func (System) Name() string { return "manticore" }

// Units returns how the replication counts.
func (System) Units() analyze.Units {
	return analyze.Units{Entry: "transaction", Seqnos: true, Recovery: analyze.RecoveryTraits{StopsAll: true, FailedStartHarms: true}}
}

// Find returns the data directories below the root of fsys.
func (System) Find(fsys fs.FS) ([]analyze.Candidate, error) {
	out := []analyze.Candidate{}
	configured := map[string]bool{} // the directories of servers in plain mode
	err := analyze.Directories(fsys, func(name string, l analyze.Listing) bool {
		if dir := ondisk.BackupConfigDir(fsys, name, l); dir != "" {
			out = append(out, analyze.Candidate{Dir: name, Data: dir, Product: "manticore", Layout: ondisk.LayoutBackup})
			return false
		}
		if l.Dir("etc") {
			if dir := ondisk.PlainDataDir(readConf(fsys, path.Join(name, ondisk.PackagedConf))); dir != "" {
				configured[path.Join(name, dir)] = true
			}
		}
		layout := "searchd"
		switch {
		case l.File("manticore.json"):
		case configured[name], isPlainDir(fsys, name, l):
			layout = ondisk.LayoutPlain
		case !isDataDir(fsys, name, l):
			return true
		}
		root, data := hostRoot(fsys, name)
		out = append(out, analyze.Candidate{Dir: root, Data: data, Product: "manticore", Layout: layout})
		return false
	})
	analyze.Separate(out)
	return out, err
}

// isDataDir reports whether a directory is the data_dir of a server: it has a
// manticore.json or what a broken save leaves of it, or a transaction log beside
// tables.
func isDataDir(fsys fs.FS, name string, l analyze.Listing) bool {
	if l.File("manticore.json", "manticore.json.new", "manticore.json.old") {
		return true
	}
	if !hasBinlog(fsys, name, l) {
		return false
	}
	return slices.ContainsFunc(l, func(e fs.DirEntry) bool {
		return e.IsDir() && hasFile(fsys, path.Join(name, e.Name(), e.Name()+".meta"))
	})
}

func hasBinlog(fsys fs.FS, name string, l analyze.Listing) bool {
	return l.File("binlog.meta") || slices.ContainsFunc([]string{"binlog", "data"}, func(dir string) bool {
		return l.Dir(dir) && hasFile(fsys, path.Join(name, dir, "binlog.meta"))
	})
}

// isPlainDir reports whether a directory has a binlog or a configuration next to tables without directories of their own.
func isPlainDir(fsys fs.FS, name string, l analyze.Listing) bool {
	isHeader := func(e fs.DirEntry) bool {
		kind := manticore.KindOf(e.Name())
		return e.Name() != "data.meta" && (kind == manticore.TableMetaFile || kind == manticore.DiskChunkHeader)
	}
	if !hasBinlog(fsys, name, l) && !l.File("manticore.conf", "sphinx.conf") {
		return false
	}
	return slices.ContainsFunc(l, isHeader) || l.Dir("data") && slices.ContainsFunc(analyze.List(fsys, path.Join(name, "data")), isHeader)
}

// readConf returns nil if the file cannot be read. The pass over the input reports that.
func readConf(fsys fs.FS, name string) *manticore.ServerConf {
	f, err := fsys.Open(name)
	if err != nil {
		return nil
	}
	defer f.Close()
	conf, err := manticore.ReadServerConf(f, name)
	if err != nil {
		return nil
	}
	return conf
}

func hasFile(fsys fs.FS, name string) bool {
	info, err := fs.Stat(fsys, name)
	return err == nil && info.Mode().IsRegular()
}

func hasDir(fsys fs.FS, name string) bool {
	info, err := fs.Stat(fsys, name)
	return err == nil && info.IsDir()
}

// hostRoot splits the path of a data directory into the root of its host and
// the rest.
func hostRoot(fsys fs.FS, name string) (root, data string) {
	const tail = "var/lib/manticore"
	if name == tail {
		return ".", name
	}
	if front, ok := strings.CutSuffix(name, "/"+tail); ok {
		return front, tail
	}
	for at := name; at != "."; {
		at = path.Dir(at)
		if hasDir(fsys, path.Join(at, "etc/manticoresearch")) || hasDir(fsys, path.Join(at, "dev/shm")) || hasDir(fsys, path.Join(at, "var/log/manticore")) {
			return at, strings.TrimPrefix(strings.TrimPrefix(name, at), "/")
		}
	}
	if parent := path.Dir(name); name != "." {
		for _, e := range analyze.List(fsys, parent) {
			if e.Type().IsRegular() && (manticore.IsSharedMemory(e.Name()) || e.Name() == "manticore.conf") {
				return parent, path.Base(name)
			}
		}
	}
	return name, "."
}

// Parts implements analyze.Scattered: the configuration of the packages, and
// the shared memory file with the position of a server that crashed.
func (s System) Parts(machine fs.FS, data string) []string {
	dir, _ := s.ConfiguredDirectory(machine)
	if path.Clean(dir) != "/"+strings.TrimSuffix(data, analyze.Aside) {
		return nil // a copy, or the directory of another server
	}
	parts := []string{ondisk.PackagedConf, "dev/shm/" + manticore.SharedMemoryName(dir)}
	return slices.DeleteFunc(parts, func(name string) bool { return !hasFile(machine, name) })
}

// ConfiguredDirectory implements analyze.Configurable.
func (System) ConfiguredDirectory(machine fs.FS) (dir, product string) {
	conf := readConf(machine, ondisk.PackagedConf)
	if conf == nil {
		return "", ""
	}
	return cmp.Or(conf.DataDir.Value, ondisk.PlainDataDir(conf)), "manticore"
}

// Servers returns the releases of searchd since which a start is another.
func (System) Servers() []string {
	return []string{"5.0.0", "6.2.0", "7.0.0", "27.0.0", "27.1.1", "28.3.1", "29.16.0", "30.0.0", "31.0.0", "32.0.2"}
}

// Open begins to read a host.
func (System) Open(name string, dir fs.FS, c analyze.Candidate, o analyze.Options) (analyze.Reading, error) {
	return &ondisk.Reading{Name: name, Dir: dir, Candidate: c, Options: o, Files: ondisk.Files{}}, nil
}
