package optionfile

import (
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// A Server is what the settings of a server say about its data directory and
// its cluster. An option that is not Set is not in the files.
type Server struct {
	DataDir  Value[string] `option:"datadir"`
	LogError Value[string] `option:"log_error"`

	LogBin      Value[string] // "" when given without a name; not Set when switched off
	LogBinOff   Value[bool]   // log_bin is switched off
	LogBinIndex Value[string] `option:"log_bin_index"`
	SyncBinlog  Value[int64]  `option:"sync_binlog" json:",omitempty"`
	LogTC       Value[string] `option:"log_tc"` // log_tc, the file of the transaction coordinator

	// BinlogDirectory is as the option has it. Read it with BinlogDir.
	BinlogDirectory Value[string] `option:"binlog_directory" json:",omitempty"`

	WsrepOn            Value[bool] `option:"wsrep_on"`
	ClusterAddress     Value[ClusterAddress]
	ClusterName        Value[string] `option:"wsrep_cluster_name"`
	NodeName           Value[string] `option:"wsrep_node_name"`
	NodeAddress        Value[string] `option:"wsrep_node_address"`
	NodeIncoming       Value[string] `option:"wsrep_node_incoming_address"`
	WsrepDataHomeDir   Value[string] `option:"wsrep_data_home_dir"`  // where grastate.dat is; the data directory if not Set
	WsrepNewCluster    Value[bool]   `option:"wsrep_new_cluster"`    // a leftover: bootstraps at every start
	WsrepRecover       Value[bool]   `option:"wsrep_recover"`        // a leftover: the server prints its position and ends
	WsrepStartPosition Value[string] `option:"wsrep_start_position"` // a leftover: UUID:seqno
	WsrepGTIDMode      Value[bool]   `option:"wsrep_gtid_mode"`
	Provider           Provider

	DataFilePath      Value[[]DataFile]
	InnoDBDataHomeDir Value[string] `option:"innodb_data_home_dir"`
	LogGroupHomeDir   Value[string] `option:"innodb_log_group_home_dir"`
	UndoDirectory     Value[string] `option:"innodb_undo_directory"`
	PageSize          Value[int64]  `option:"innodb_page_size"` // bytes
	ForceRecovery     Value[int64]  `option:"innodb_force_recovery"`
	FlushLog          Value[int64]  `option:"innodb_flush_log_at_trx_commit" json:",omitempty"`
	DoublewriteDir    Value[string] `option:"innodb_doublewrite_dir" json:",omitempty"`
	AriaLogDir        Value[string] `option:"aria_log_dir_path" json:",omitempty"`

	// Plugins that hold tables. Each is ON, OFF or FORCE.
	InnoDB    Value[string] `option:"innodb" json:",omitempty"`
	Archive   Value[string] `option:"archive" json:",omitempty"`
	Engine    Value[string] `option:"default_storage_engine" json:",omitempty"`
	Partition Value[string] `option:"partition" json:",omitempty"`

	WeSQL WeSQL
}

// NewServer reads the settings of the groups of a server, as Settings.In
// returns them. Damage names values that do not parse, without quoting them.
func NewServer(settings Settings) (Server, []parse.Damage) {
	v, s := &values{settings: settings}, Server{}
	v.fill(&s)
	v.fill(&s.WeSQL)
	s.LogBin, s.LogBinOff = v.logBin()
	s.clusterAddress(v)
	s.dataFilePath(v)
	return s, v.damage
}

// logBin reads log_bin, which has an optional name, and is off as skip_log_bin
// or with "0" or "OFF" (MariaDB takes these for names; nobody names a log so).
func (v *values) logBin() (name Value[string], off Value[bool]) {
	name = v.text("log_bin")
	if !name.Set {
		return name, off
	}
	switch on, ok := ParseBool(name.V); {
	case ok && !on:
		off = Value[bool]{At: name.At, Set: true, V: true}
		name.Set, name.V = false, ""
	case ok:
		name.V = ""
	}
	return name, off
}

// BinlogDir returns the directory of the binary logs, which is not Set if they are off or no option moves them. Since MariaDB 12.3,
// binlog_directory precedes the name from log_bin, for both formats (MariaDB/server sql/mysqld.cc init_server_components).
func (s *Server) BinlogDir() Value[string] {
	switch {
	case s.LogBin.Set && s.BinlogDirectory.V != "":
		return Value[string]{At: s.BinlogDirectory.At, Set: true, V: path.Join(s.BinlogDirectory.V, path.Dir(s.LogBin.V))}
	case strings.Contains(s.LogBin.V, "/"):
		return Value[string]{At: s.LogBin.At, Set: true, V: path.Dir(s.LogBin.V)}
	}
	return Value[string]{}
}

func (s *Server) clusterAddress(v *values) {
	var options []ProviderOption
	setting, ok := v.settings.Last("wsrep_provider_options")
	if ok {
		options = append(options, setting.Options...)
	}
	address, out, kept := take[ClusterAddress](v, "wsrep_cluster_address")
	if kept {
		out.Set, out.V = true, ParseClusterAddress(address.Value)
		out.V.Options = address.Options
	}
	s.ClusterAddress = out
	s.Provider = newProvider(setting.Span, append(options, address.Options...))
}

// A DataFile is one file of innodb_data_file_path.
type DataFile struct {
	Name       string
	Size       int64 // bytes
	Autoextend bool
}

func (s *Server) dataFilePath(v *values) {
	setting, out, ok := take[[]DataFile](v, "innodb_data_file_path")
	if ok {
		if out.V, out.Set = ParseDataFilePath(setting.Value); !out.Set {
			v.bad(setting, "name:size[:autoextend[:max:size]];…")
		}
	}
	s.DataFilePath = out
}

// ParseDataFilePath reads innodb_data_file_path (MariaDB/server
// storage/innobase/fsp/fsp0sysspace.cc SysTablespace::parse_params): files
// separated by ";", sizes with K, M or G.
func ParseDataFilePath(text string) (files []DataFile, ok bool) {
	for part := range strings.SplitSeq(text, ";") {
		if part == "" {
			continue
		}
		fields := strings.Split(part, ":")
		if len(fields) < 2 || fields[0] == "" || len(files) == 1000 {
			return files, false
		}
		f := DataFile{Name: fields[0]}
		if f.Size, ok = ParseSize(strings.TrimSuffix(strings.TrimSuffix(fields[1], "newraw"), "raw")); !ok || f.Size < 0 {
			return files, false
		}
		for rest := fields[2:]; len(rest) > 0; rest = rest[1:] {
			switch {
			case rest[0] == "autoextend":
				f.Autoextend = true
			case rest[0] == "max" && len(rest) > 1:
				if _, ok = ParseSize(rest[1]); !ok {
					return files, false
				}
				rest = rest[1:]
			default:
				return files, false
			}
		}
		files = append(files, f)
	}
	return files, len(files) > 0
}

// WeSQL holds the options that only a WeSQL server knows (wesql/wesql
// plugin/raft_replication/system_variables.cc, sql/sys_vars.cc).
type WeSQL struct {
	Serverless           Value[bool]   `option:"serverless"`
	ClusterInfo          Value[string] `option:"raft_replication_cluster_info"`
	ClusterID            Value[string] `option:"raft_replication_cluster_id"`
	Logger               Value[bool]   `option:"raft_replication_log_type_node"`
	ForceChangeMeta      Value[bool]   `option:"raft_replication_force_change_meta"`
	ForceResetMeta       Value[bool]   `option:"raft_replication_force_reset_meta"`
	ForceRecoverIndex    Value[int64]  `option:"raft_replication_force_recover_index"`
	ForceSingleMode      Value[bool]   `option:"raft_replication_force_single_mode"`
	CurrentTerm          Value[int64]  `option:"raft_replication_current_term"`
	RecoverBackup        Value[bool]   `option:"raft_replication_recover_backup"`
	ArchiveRecovery      Value[bool]   `option:"raft_replication_archive_recovery"`
	ServerIDOnStore      Value[string] `option:"server_id_on_objectstore"`
	StoreProvider        Value[string] `option:"objectstore_provider"`
	StoreRegion          Value[string] `option:"objectstore_region"`
	StoreEndpoint        Value[string] `option:"objectstore_endpoint"`
	StoreBucket          Value[string] `option:"objectstore_bucket"`
	Repository           Value[string] `option:"repo_objectstore_id"`
	Branch               Value[string] `option:"branch_objectstore_id"`
	RecoverFromStore     Value[bool]   `option:"recovery_snapshot_from_objectstore"`
	EngineDataDir        Value[string] `option:"smartengine_data_dir"`
	EngineWALDir         Value[string] `option:"smartengine_wal_dir"`
	SourceVerifyChecksum Value[bool]   `option:"source_verify_checksum"`
}
