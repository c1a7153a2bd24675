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

// galeraScripts are in a package of their own since MariaDB 12.3. The server itself shows whether they belong into these directories.
var galeraScripts = []string{"mariadbd", "galera_new_cluster", "galera_recovery", "wsrep_sst_rsync", "wsrep_sst_mariabackup"}

// programDirs is the PATH that systemd gives a service: systemd.exec(5).
var programDirs = []string{"usr/local/sbin", "usr/local/bin", "usr/sbin", "usr/bin", "sbin", "bin"}

// readPrograms records which helpers of a start or a state transfer are installed.
func (r *reader) readPrograms() {
	if r.protocol != galeraSQL {
		return
	}
	for _, name := range slices.Concat(transferPrograms, galeraScripts) {
		isInstalled := slices.ContainsFunc(programDirs, func(dir string) bool {
			info, err := fs.Stat(r.Root, path.Join(dir, name))
			return err == nil && info.Mode()&0o111 != 0
		})
		r.facts.Programs = append(r.facts.Programs, nodestate.Program{Name: name, Missing: !isInstalled})
	}
}
