package ondisk

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// Options that name a directory, and options that name a file in one. The server creates none
// of these directories (measured for tmpdir with MariaDB 10.11).
var (
	directoryOptions = []string{
		"tmpdir", "innodb_tmpdir", "slave_load_tmpdir", "replica_load_tmpdir", "secure_file_priv", "wsrep_data_home_dir", "aria_log_dir_path",
		"innodb_data_home_dir", "innodb_log_group_home_dir", "innodb_undo_directory", "innodb_temp_tablespaces_dir", "binlog_directory",
	}
	fileOptions = []string{"log_bin", "log_bin_index", "relay_log", "log_error", "slow_query_log_file", "general_log_file", "pid_file", "socket"}
)

// findSubdirs notes the directories below the data directory that options name.
func (l *Layout) findSubdirs(settings optionfile.Settings) {
	dirs := []string{l.Server.Provider.GCacheDir.V}
	for _, name := range directoryOptions {
		s, _ := settings.Last(name)
		dirs = append(dirs, strings.Split(s.Value, ":")...) // tmpdir is a list
	}
	for _, name := range fileOptions {
		s, _ := settings.Last(name)
		dirs = append(dirs, path.Dir(s.Value))
	}
	for _, dir := range dirs {
		if below, ok := strings.CutPrefix(l.onHost(dir), l.HostData()+"/"); ok {
			l.Subdirs = append(l.Subdirs, below)
		}
	}
	slices.Sort(l.Subdirs)
	l.Subdirs = slices.Compact(l.Subdirs)
}
