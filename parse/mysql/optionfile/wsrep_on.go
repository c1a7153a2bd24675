package optionfile

import "strings"

// IsWsrepOnForScripts reports whether MariaDB's start scripts find wsrep_on switched on. They do not use the server's parser:
// they match the output of my_print_defaults against three spellings, and take a value for on if it contains "on" or "1"
// (MariaDB/server scripts/galera_recovery.sh and scripts/mysqld_safe.sh, parse_arguments; read in 10.11 and 11.8).
func (s Settings) IsWsrepOnForScripts() (isOn bool) {
	for _, setting := range s {
		switch {
		case setting.IsVariant:
		case setting.Name == "wsrep_on":
			value := strings.ToLower(setting.Value)
			isOn = !setting.HasValue || strings.Contains(value, "on") || strings.Contains(value, "1")
		case setting.Name == "skip_wsrep_on" && !setting.HasValue:
			isOn = false
		}
	}
	return isOn
}
