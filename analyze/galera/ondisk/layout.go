package ondisk

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// KollaVolume is where kolla-ansible has the database, below the volumes of Docker or Podman.
const KollaVolume = "/mariadb/_data"

// A Layout says where the parts of a node lie, as paths below its root.
type Layout struct {
	Product string `json:"-"` // whose option files these are; only while the files are read
	release string // the same for the groups of a release; "" for all
	origin  string // the same for an instance: see serverstart.Search
	Server  optionfile.Server
	Options []string      // option files that were read
	Ignored []string      // of them, those that the server does not read because everybody may write to them
	Refused *parse.Damage // because of which no server reads its options, or starts
	Damage  []parse.Damage
	Boots   []LogLine // beside the option files, what makes every start of the service a bootstrap

	Arguments    []string `json:",omitempty"` // that the unit or Pacemaker passes to the server, without secrets
	CommandFiles []string `json:",omitempty"` // that define them

	Instance          string   `json:",omitempty"` // see serverstart.Start
	PossibleInstances []string `json:",omitempty"` // the same
	Socket            string   `json:",omitempty"` // of an instance, which the client's own options do not name

	// HidesWsrepOn says that the server has wsrep_on, and that MariaDB's start scripts do not find it in the option files.
	HidesWsrepOn bool `json:",omitempty"`

	// DefaultData is the data directory on the host if no option names it, and it is not /var/lib/mysql.
	DefaultData string `json:",omitempty"`

	Data    string // datadir
	States  string // wsrep_data_home_dir: grastate.dat, gvwstate.dat
	Cache   string // galera.cache
	System  string // innodb_data_home_dir: ibdata1
	Redo    string // innodb_log_group_home_dir
	Undo    string // innodb_undo_directory
	Binlog  string // where the binary logs are
	Index   string // the index of the binary log, "" if it is not known by name
	Logs    []string
	Remote  []string          // tablespaces elsewhere that link files name
	Places  []Place           `json:",omitempty"` // what lies outside of the data directory
	Subdirs []string          `json:",omitempty"` // directories that options name below the data directory, relative to it
	Live    map[string]string // path on the host of each directory that an option names
}

// resolveStart returns the command and the options of the server.
func (l *Layout) resolveStart(fsys fs.FS) serverstart.Start {
	kind, _ := recovery.Recognise(fsys, l.Data)
	return serverstart.Resolve(fsys, serverstart.Search{
		Flavor: flavor(l.Product), Release: l.release, Data: l.Data, Origin: l.origin,
		InContainer: kind.HasContainers(), OptionFile: kind.OptionFile(),
	})
}

// selectRelease reads the options again once the files have shown the release: a server ignores the groups of all others.
func (m *Reader) selectRelease() {
	m.UpgradedTo = m.readUpgradeInfo()
	release := m.releaseBeforeRecovery()
	if version, isOfServer := strings.CutPrefix(m.redoCreator(), "MariaDB "); isOfServer && release == [2]int{} {
		release = ReleaseOf(version)
	}
	if release == [2]int{} {
		return
	}

	remote, logs, instances := m.Layout.Remote, m.Layout.Logs, m.Layout.PossibleInstances // a search has found these
	m.Layout = readLayout(m.FS, m.Data, m.Layout.Product, Patch{release[0], release[1]}.Short(), m.Layout.origin)
	m.Layout.Remote, m.Layout.Logs, m.Layout.PossibleInstances = remote, logs, instances
}

// ReadLayout follows the option files of the node. Without one everything is
// in the data directory.
func ReadLayout(fsys fs.FS, data, product string) Layout {
	return readLayout(fsys, data, product, "", "")
}

func readLayout(fsys fs.FS, data, product, release, origin string) Layout {
	l := Layout{Product: product, Data: data, States: data, Cache: path.Join(data, "galera.cache"), System: data, Redo: data, Undo: data, Binlog: data}
	l.release, l.origin = release, origin
	c := l.resolveStart(fsys)
	l.Arguments, l.CommandFiles = c.Command.PublicArguments(), c.Command.Sources
	for _, f := range c.Files {
		if !slices.Contains(l.Options, f.Name) {
			l.Options = append(l.Options, f.Name)
			if f.WorldWritable {
				l.Ignored = append(l.Ignored, f.Name)
			}
		}
	}
	l.Refused, l.Damage = c.Refused, c.Damage
	var damage []parse.Damage
	settings := c.ServerSettings()
	l.Server, damage = optionfile.NewServer(settings)
	l.Damage = append(l.Damage, damage...)
	if l.Instance, l.PossibleInstances = c.Instance, c.PossibleInstances; l.Instance != "" {
		socket, _ := settings.Last("socket")
		l.Socket = socket.Value
	}
	l.HidesWsrepOn = l.hidesWsrepOn(settings, c.IsComplete)
	if dir, isNamed := c.DataDir(); isNamed && !path.IsAbs(l.Server.DataDir.V) {
		l.Server.DataDir.V = dir
	} else if !isNamed && dir != serverstart.DefaultDataDir {
		l.DefaultData = dir
	}
	l.place(fsys)
	l.findBoots(fsys)
	l.findSubdirs(settings)
	return l
}

// hidesWsrepOn leaves out the unit's arguments, which the scripts do not get. They count only if no unread option file can have the setting too.
func (l *Layout) hidesWsrepOn(settings optionfile.Settings, hasAllFiles bool) bool {
	on := l.Server.WsrepOn
	inFiles := slices.DeleteFunc(slices.Clone(settings), func(s optionfile.Setting) bool { return !slices.Contains(l.Options, s.File) })
	isKnown := hasAllFiles || slices.Contains(l.Options, on.At.File)
	return on.V && isKnown && !inFiles.IsWsrepOnForScripts()
}

// place turns the paths of the options into directories of the tree.
func (l *Layout) place(fsys fs.FS) {
	s := l.Server
	l.Live = map[string]string{l.Data: l.HostData()}
	resolve := func(p, base string, dir bool) (string, bool) {
		return locate(fsys, p, base, l.HostData(), l.Data, dir)
	}
	move := func(to *string, v optionfile.Value[string], base string) {
		if v.Set && v.V != "" {
			if p, ok := resolve(v.V, base, true); ok {
				*to = p
				if path.IsAbs(v.V) {
					l.Live[p] = path.Clean(v.V)
				}
			}
		}
	}
	move(&l.States, s.WsrepDataHomeDir, l.Data)
	move(&l.System, s.InnoDBDataHomeDir, l.Data)
	l.Redo, l.Undo = l.Data, l.Data
	move(&l.Redo, s.LogGroupHomeDir, l.Data)
	move(&l.Undo, s.UndoDirectory, l.Data)
	cache := l.States
	move(&cache, s.Provider.BaseDir, l.Data)
	move(&cache, s.Provider.GCacheDir, l.Data)
	l.Cache = path.Join(cache, path.Base(cmp.Or(s.Provider.GCacheName.V, "galera.cache")))
	move(&l.Binlog, s.BinlogDir(), l.Data)
	if s.LogBin.Set && s.LogBin.V != "" {
		base := path.Base(s.LogBin.V)
		l.Index = path.Join(l.Binlog, strings.TrimSuffix(base, path.Ext(base))+".index")
	}
	if s.LogBinIndex.V != "" {
		if p, ok := resolve(s.LogBinIndex.V, l.Data, false); ok {
			l.Index = p
		}
	}
	l.OptionPlaces(fsys)
}

// locate finds what a path of an option means in the tree: below the data
// directory, where the host had it, or with less and less of its beginning.
func locate(fsys fs.FS, p, base, hostData, data string, dir bool) (string, bool) {
	there := func(name string) bool {
		info, err := fs.Stat(fsys, name)
		if err != nil || !fs.ValidPath(name) {
			return false
		}
		return dir && info.IsDir() || !dir && info.Mode().IsRegular()
	}
	if !path.IsAbs(p) {
		name := path.Join(base, p)
		return name, there(name)
	}
	p = path.Clean(p)
	if rest, ok := strings.CutPrefix(p, path.Clean(hostData)); ok && (rest == "" || rest[0] == '/') {
		name := path.Join(data, rest)
		return name, there(name)
	}
	whole := strings.TrimPrefix(p, "/")
	for rest := whole; rest != ""; _, rest, _ = strings.Cut(rest, "/") {
		_, err := fs.Stat(fsys, rest+"/db.opt") // of a part of the path, the folder of a database is another one
		if there(rest) && (rest == whole || err != nil) {
			return rest, true
		}
	}
	return "", false
}

// StateFile returns the path of one of the provider's files.
func (l *Layout) StateFile(name string) string { return path.Join(l.States, name) }

// DataFile returns the path of a file in the data directory.
func (l *Layout) DataFile(name string) string { return path.Join(l.Data, name) }

func (l *Layout) isRedo(name string) bool {
	dir, base := path.Split(name)
	switch path.Clean(dir) {
	case l.Redo:
		return strings.HasPrefix(base, "ib_logfile")
	case path.Join(l.Redo, "#innodb_redo"):
		return redoFile.MatchString(base)
	}
	return false
}

// EnabledBootstrap is the link by which a boot starts Percona's unit that
// bootstraps.
const EnabledBootstrap = "etc/systemd/system/multi-user.target.wants/mysql@bootstrap.service"

// BootstrapStatement quotes a setting that makes a start bootstrap.
func BootstrapStatement(f nodestate.BootstrapFlag) LogLine {
	return LogLine{Span: parse.Span{File: f.File, Offset: f.Offset, Length: int64(len(f.Text))}, Quote: f.Text}
}

// findBoots looks for what makes every start of the service a bootstrap.
func (l *Layout) findBoots(fsys fs.FS) {
	for _, pattern := range nodestate.ServiceFiles {
		names, _ := fs.Glob(fsys, pattern) // no pattern is malformed
		for _, name := range names {
			text, _, err := readSmall(fsys, name)
			if flag, ok := nodestate.FindBootstrapFlag(name, text); err == nil && ok {
				l.Boots = append(l.Boots, BootstrapStatement(flag))
			}
		}
	}
	entries, _ := fs.ReadDir(fsys, path.Dir(EnabledBootstrap))
	for _, e := range entries {
		if e.Name() == path.Base(EnabledBootstrap) {
			l.Boots = append(l.Boots, LogLine{Span: parse.Span{File: EnabledBootstrap}, Quote: "enabled"})
		}
	}
}

// The layouts of candidates.
const (
	layoutServer     = "server"     // a data directory
	LayoutArbitrator = "arbitrator" // the directory of garbd
)

// SystemFile returns the path of a file of the system tablespace.
func (l *Layout) SystemFile(name string) string {
	if l.System == "" || l.System == "." {
		return name
	}
	return l.System + "/" + name
}

// holds reports whether a tablespace belongs to the node: its name is that of
// one, and it lies where the server looks for it. Other copies may lie beside
// the data directory.
func (l *Layout) holds(name string) bool {
	if !innodb.IsTablespace(name) {
		return false
	}
	if l.Data == "." || strings.HasPrefix(name, l.Data+"/") {
		return true
	}
	dir := path.Dir(name)
	return dir == l.System || dir == l.Undo || slices.Contains(l.Remote, name)
}

// findRemote follows the link files of tables that were created with DATA
// DIRECTORY (MariaDB storage/innobase/fsp/fsp0file.cc
// RemoteDatafile::read_link_file).
func (l *Layout) findRemote(fsys fs.FS) {
	if l.Data == "." {
		return // all there is belongs to the node
	}
	// What cannot be listed is passed over; the manifest reports it.
	_ = fs.WalkDir(fsys, l.Data, func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || path.Ext(name) != ".isl" {
			return nil
		}
		if text, _, err := readSmall(fsys, name); err == nil {
			if p, ok := locate(fsys, strings.TrimSpace(string(text)), l.Data, l.HostData(), l.Data, false); ok {
				l.Remote = append(l.Remote, p)
			}
		}
		return nil
	})
}
