package serverstart

import (
	"encoding/json"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// PersistedFile is where SET PERSIST of MySQL 8 stores variables, in the data directory. They override the option
// files and the command line (mysql/mysql-server sql/persisted_variable.cc).
const PersistedFile = "mysqld-auto.cnf"

// persistedOptions decide whether a crash can lose commits. Other variables may hold secrets, and are not kept.
var persistedOptions = []string{"innodb_flush_log_at_trx_commit", "sync_binlog"}

// readPersisted adds the persisted variables of a data directory, if the server loads them.
func (s *Start) readPersisted(host fs.FS, data string) {
	_, hasNoDefaults := s.Command.Value("no-defaults")
	load, _ := s.ServerSettings().Last("persisted_globals_load")
	if s.flavor != optionfile.MySQL || hasNoDefaults || slices.Contains([]string{"0", "off", "false"}, strings.ToLower(load.Value)) {
		return
	}

	const maxPersistedFile = 4 << 20
	file := path.Join(data, PersistedFile)
	text, isRead := readText(host, file, maxPersistedFile)
	if !isRead {
		return
	}

	settings, ok := parsePersisted(file, text)
	s.Settings = append(s.Settings, settings...)
	if !ok {
		s.Damage = append(s.Damage, parse.Damage{Span: parse.Span{File: file}, Kind: parse.BadText, Want: "a JSON object", Got: "other content"})
	}
}

// parsePersisted reads both versions of the format, which differ in the names of their sections.
func parsePersisted(file, text string) (settings optionfile.Settings, ok bool) {
	var sections map[string]any
	if json.Unmarshal([]byte(text), &sections) != nil {
		return nil, false
	}

	for _, section := range slices.Sorted(maps.Keys(sections)) {
		variables, _ := sections[section].(map[string]any)
		for _, name := range persistedOptions {
			variable, _ := variables[name].(map[string]any)
			if value, isSet := variable["Value"].(string); isSet {
				at := parse.Span{File: file, Field: name}
				settings = append(settings, optionfile.Setting{Span: at, Group: "mysqld", Name: name, HasValue: true, Value: value})
			}
		}
	}
	return settings, true
}
