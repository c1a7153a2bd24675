package ondisk

import (
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// The files of the packages outside of the data directory, below the root of a host.
const (
	PackagedConf = "etc/manticoresearch/manticore.conf"
	PackagedLog  = "var/log/manticore/searchd.log"
)

// OnHost is where the commands for a host run. In volumes the data directory
// has another path than the server sees.
func (h *Host) OnHost() *recovery.Host {
	out := recovery.NewHost(h.Name, "manticore", path.Join(h.Node.Path, h.Data), h.Node.Host, h.Node.Identity.Address)
	out.Below = h.Data
	out.Standalone = len(h.Parts) == 0 && (!h.Broken() || len(h.Orphans) == 0)
	if h.mayRequireLogin() {
		out.Service.Client += withoutTLS
	}
	out.SetData(h.DataDir)
	out.SetLeftovers(h.Node.Observed.Leftovers)
	return out
}

// Live is the path of a file of the copy on its host.
func (h *Host) Live(on *recovery.Host, name string) string {
	if h.Data == "." {
		return path.Join(on.Data, name)
	}
	if rel, ok := strings.CutPrefix(name, h.Data+"/"); ok {
		return path.Join(on.Data, rel)
	}
	return path.Join(h.BinlogHome(), path.Base(name))
}

// inTree maps an absolute path of the host into the copy: below data_dir, or
// below the host root where that is a host's tree.
func (h *Host) inTree(p string) (string, bool) {
	p = path.Clean(p)
	dataDir := path.Clean(h.DataDir)
	if p == dataDir {
		return h.Data, true
	}
	if rest, ok := strings.CutPrefix(p, dataDir+"/"); ok {
		return path.Join(h.Data, rest), true
	}
	rest := strings.TrimPrefix(p, "/")
	if h.Data != "." && strings.TrimPrefix(dataDir, "/") == h.Data && fs.ValidPath(rest) {
		return rest, h.Dirs[rest] || h.Dirs[path.Dir(rest)] && rest != "."
	}
	return "", false
}

// inData joins a relative path to data_dir. ok is false if it leads out of the
// host's tree.
func (h *Host) inData(rel string) (string, bool) {
	p := path.Join(h.Data, rel)
	return p, fs.ValidPath(p)
}

func (h *Host) binlogPath(file string) string { return path.Join(h.BinlogHome(), path.Base(file)) }

// BinlogHome is the directory of the transaction log as the server sees it.
func (h *Host) BinlogHome() string {
	if h.Conf != nil && h.Conf.BinlogPath.Value != "" {
		return path.Clean(h.Conf.BinlogPath.Value)
	}
	switch rel, inside := strings.CutPrefix(h.BinlogDir, h.Data+"/"); {
	case h.BinlogDir == "":
		return path.Join(h.DataDir, "binlog")
	case h.BinlogDir == h.Data:
		return path.Clean(h.DataDir)
	case inside:
		return path.Join(h.DataDir, rel)
	case h.Data == ".":
		return path.Join(h.DataDir, h.BinlogDir)
	}
	return "/" + h.BinlogDir
}

// Moved reports whether only the server's configuration tells where the log is.
func (h *Host) Moved() bool {
	return h.Conf != nil && (h.BinlogOff || h.BinlogDir != path.Join(h.Data, "binlog"))
}

// OutsideTable returns the path in the data directory after which the original of a table's file is named, "" if that can stay
// beside the file. DROP TABLE would leave it in the table's directory, which CREATE TABLE then refuses because it is
// not empty (src/searchdconfig.cpp PrepareDirForNewIndex; measured with 29.2.2).
func (h *Host) OutsideTable(file string) string {
	dir := path.Dir(file)
	if h.IsPlain || path.Dir(dir) != h.Data || dir == h.Data {
		return ""
	}

	for _, name := range h.TableNames() {
		if extension, isOwn := strings.CutPrefix(file, h.Tables[name].Base+"."); isOwn {
			return dir + "." + extension
		}
	}
	return ""
}
