package ondisk

import (
	"encoding/json"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// manticore-backup writes each table to data/TABLE, and the configuration files with their original paths below config
// (manticoresearch-backup src/Lib/ManticoreBackup.php store). It freezes the tables, and copies no binlog and no state of a cluster.
const (
	LayoutBackup   = "manticore-backup"
	backupTables   = "data"
	BackupManifest = "manifest.json" // of recent releases, written last
	maxManifest    = 64 << 20
)

// BackupConfigDir returns the directory of manticore.json below the root of a backup, "" if root is none.
func BackupConfigDir(fsys fs.FS, root string, l analyze.Listing) (dir string) {
	if !l.File("versions.json") || !l.Dir("config") {
		return ""
	}
	backup, err := fs.Sub(fsys, root)
	if err != nil {
		return ""
	}
	_ = fs.WalkDir(backup, "config", func(name string, e fs.DirEntry, err error) error { // the pass over the input reports errors
		if err == nil && e.Name() == "manticore.json" {
			dir = path.Dir(name)
			return fs.SkipAll
		}
		return nil
	})
	return dir
}

// A Manifest is the list of the files of a backup.
type Manifest struct {
	Files     []string `json:"files"`
	IsDamaged bool     `json:"is_damaged"`
}

func readManifest(in io.Reader) (*Manifest, error) {
	text, err := io.ReadAll(io.LimitReader(in, maxManifest))
	var m Manifest
	m.IsDamaged = json.Unmarshal(text, &m) != nil || len(m.Files) == 0
	return &m, err
}

// MissingFromManifest returns the files that the manifest of a backup lists, and that are not there.
func (h *Host) MissingFromManifest() []string {
	manifest := h.Files.At(BackupManifest).Manifest
	if manifest == nil {
		return nil
	}

	// The manifest of a backup that was made with --compress keeps the suffix after the files are decompressed.
	return lists.Where(manifest.Files, func(name string) bool {
		return !h.Has(path.Clean(name)) && !h.Has(path.Clean(strings.TrimSuffix(name, ".zst")))
	})
}

// isLeftOutOfBackup reports whether the manifest shows that a backup was made without a table, as with --tables.
func (h *Host) isLeftOutOfBackup(table string) bool {
	manifest := h.Files.At(BackupManifest).Manifest
	dir := path.Join(backupTables, table)
	return manifest != nil && !manifest.IsDamaged && !h.Dirs[dir] && !slices.ContainsFunc(manifest.Files, func(name string) bool { return Below(name, dir) })
}
