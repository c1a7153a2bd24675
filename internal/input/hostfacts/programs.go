package hostfacts

import (
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// transferPrograms are those that the SST scripts of Galera run, or that their options usually name.
var transferPrograms = []string{
	"rsync", "socat", "stunnel", "nc", "lsof", "ss", "pv", "mariadb-backup", "mariabackup", "mbstream", "xtrabackup", "xbstream", "qpress", "zstd", "pigz", "lz4",
}

// programDirs is the PATH that systemd gives a service: systemd.exec(5).
var programDirs = []string{"usr/local/sbin", "usr/local/bin", "usr/sbin", "usr/bin", "sbin", "bin"}

// readPrograms records which helpers of a state transfer are installed.
func (r *reader) readPrograms() {
	if r.protocol != galeraSQL {
		return
	}
	for _, name := range transferPrograms {
		isInstalled := slices.ContainsFunc(programDirs, func(dir string) bool {
			info, err := fs.Stat(r.Root, path.Join(dir, name))
			return err == nil && info.Mode()&0o111 != 0
		})
		r.facts.Programs = append(r.facts.Programs, nodestate.Program{Name: name, Missing: !isInstalled})
	}
}
