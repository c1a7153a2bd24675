package containerstart

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// The options that are recorded.
var (
	// identityOptions are often placeholders in a file, which a script of the site replaces.
	identityOptions = []string{nodestate.ClusterAddress, "wsrep_cluster_name", "wsrep_node_name", "wsrep_node_address"}
	valueOptions    = append([]string{
		"wsrep_provider", nodestate.ProviderOptions, "wsrep_start_position", "innodb_flush_log_at_trx_commit", "sync_binlog", "innodb_force_recovery",
		"wsrep_sst_method",
	}, identityOptions...)
	switchOptions    = []string{"wsrep_on", nodestate.NewCluster, "wsrep_recover"}
	providerSwitches = []string{"pc.bootstrap", "pc.ignore_sb", "pc.recovery", "gcache.recover"}
)

// An optionList has the last value of each option, in the order in which the server meets its settings.
type optionList struct {
	options    []nodestate.StartOption
	hasUnknown bool // the value of a recorded option could not be kept
}

func (l *optionList) set(o nodestate.StartOption) {
	l.unset(o.Name)
	l.options = append(l.options, o)
}

func (l *optionList) unset(name string) {
	l.options = slices.DeleteFunc(l.options, func(o nodestate.StartOption) bool { return o.Name == name })
}

// add records a setting of the option parser, which has removed what may be a secret. origin has no name and no value yet.
func (l *optionList) add(setting optionfile.Setting, origin nodestate.StartOption) {
	for _, name := range slices.Concat(valueOptions, switchOptions) {
		s, ok := optionfile.Settings{setting}.Last(name)
		origin.Name, origin.Value = name, s.Value
		switch {
		case !ok:
			continue
		case name == nodestate.ProviderOptions:
			origin.Value = knownProviderOptions(s.Options)
		case s.Redacted:
			l.unset(name)
			l.hasUnknown = true
			continue
		case slices.Contains(switchOptions, name):
			origin.Value = switchValue(s.Value, !s.HasValue)
		}
		l.set(origin)
	}
}

func switchValue(text string, isBare bool) string {
	if on, _ := optionfile.ParseBool(text); on || isBare {
		return "1"
	}
	return "0"
}

func knownProviderOptions(all []optionfile.ProviderOption) string {
	var known []string
	for _, o := range all {
		if slices.Contains(providerSwitches, o.Key) && !o.Redacted {
			known = append(known, o.Key+"="+switchValue(o.Value, false))
		}
	}
	return strings.Join(known, ";")
}

// addLine records "name" or "name=value".
func (l *optionList) addLine(line string, origin nodestate.StartOption) {
	for _, s := range optionfile.Parse("", []byte("[mysqld]\n"+strings.ReplaceAll(line, "\n", " ")+"\n")).Settings {
		l.add(s, origin)
	}
}

// addArguments records the options of a command line.
func (l *optionList) addArguments(words []string, origin nodestate.StartOption) {
	for _, s := range serverstart.ParseCommand(words).Settings() {
		l.add(s, origin)
	}
}
