package ondisk

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// backupLogs are where the SST scripts let the donor's backup program log: INNOBACKUPLOG in
// MariaDB/server scripts/wsrep_sst_mariabackup.sh, and Percona's wsrep_sst_xtrabackup-v2.sh.
var backupLogs = []string{"mariabackup.backup.log", "mariadb-backup.backup.log", "innobackup.backup.log"}

// Traces implements analyze.TracedReading.
func (r *Reading) Traces() analyze.Traces {
	m := r.model
	if m.Arbitrator {
		return analyze.Traces{}
	}
	notShutDown := !m.Engine.Clean && provider.HasHistory(m.State)
	t := analyze.Traces{
		BackupLogs:   lists.Where(lists.Map(backupLogs, m.Layout.DataFile), m.Has),
		Distinctive:  lists.Where([]string{m.RedoFile(), m.Layout.DataFile("auto.cnf"), m.Layout.Cache}, m.Has),
		LooksRunning: m.Backup == nil && (m.View != nil || notShutDown),
		Options:      m.effectiveOptions(),
	}
	options := m.Layout.resolveStart(m.FS)
	t.OptionFiles = lists.Map(options.Files, func(f optionfile.File) string { return f.Name })
	t.OptionFiles = append(t.OptionFiles, options.Command.Sources...)

	t.SetIn = map[string]string{}
	for _, s := range options.ServerSettings() {
		if _, isKept := t.Options[s.Name]; !isKept {
			continue
		}
		t.SetIn[s.Name] = s.File
		if s.IsLoose {
			t.Loose = append(t.Loose, s.Name)
		}
	}
	return t
}

// effectiveOptions returns the last value of each option that the server reads. The parser has dropped those that may be secrets.
func (m *Reader) effectiveOptions() map[string]string {
	files := m.Layout.resolveStart(m.FS)
	if !files.IsComplete {
		return nil
	}
	options := map[string]string{}
	for _, s := range files.ServerSettings() {
		if s.HasOpenName() {
			options[s.Name] = s.Value
		}
		if s.Name == "wsrep_provider_options" && s.Redacted {
			options[s.Name] = openProviderOptions(s.Options)
		}
	}
	for _, s := range files.Settings.In(optionfile.Groups{Names: []string{"sst"}}) {
		if s.HasValue {
			options["sst."+s.Name] = s.Value
		}
	}
	return options
}

// openProviderOptions writes a list of provider options without its secrets. An unknown name may be a piece of one.
func openProviderOptions(all []optionfile.ProviderOption) string {
	var open []string
	for _, o := range all {
		if !o.Redacted {
			open = append(open, o.Key+"="+o.Value)
		} else if strings.HasPrefix(o.Key, "socket.") {
			open = append(open, o.Key)
		}
	}
	return strings.Join(open, ";")
}
