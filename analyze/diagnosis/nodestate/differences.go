package nodestate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// perNodeOptions have other values on each healthy node.
var perNodeOptions = []string{
	"wsrep_node_name", "wsrep_node_address", "wsrep_node_incoming_address", "wsrep_sst_receive_address", "server_id", "gtid_domain_id", "report_host",
	"base_host", "ist.recv_addr", "ist.recv_bind",
}

const (
	providerOptions = "wsrep_provider_options"
	versionKey      = "the version"
	notSet          = "not set"
)

// A difference is a setting in which a node differs from its peers, or from its last good start.
type difference struct {
	name, value string
	text        string

	isSoftware bool // the version of a program or a package
	isOpaque   bool // its value is hidden, or says nothing
}

func (d difference) String() string { return d.text }

// differences lists the settings that all serving members share and a node does not. Options come last: most of them are harmless tuning.
func (c *cluster) differences(e *Evidence) (found []difference) {
	kinds := []func(*Evidence) map[string]string{
		(*Evidence).version, (*Evidence).programs, (*Evidence).unitSettings, (*Evidence).directoryOwner, (*Evidence).options,
	}
	for _, settingsOf := range kinds {
		own := settingsOf(e)
		peers := lists.Where(lists.Map(c.serving, settingsOf), func(s map[string]string) bool { return len(s) > 0 })
		if len(own) == 0 || len(peers) == 0 {
			continue
		}
		names := maps.Clone(own)
		maps.Copy(names, peers[0])
		for _, name := range slices.Sorted(maps.Keys(names)) {
			valueIn := func(settings map[string]string) string {
				if value, ok := settings[name]; ok {
					return cmp.Or(value, "set")
				}
				return notSet
			}
			if theirs := lists.Distinct(peers, valueIn); len(theirs) == 1 && isDifference(name, valueIn(own), theirs[0]) {
				value, isSet := own[name]
				found = append(found, difference{
					name: name, value: value, text: fmt.Sprintf("%s is %s (theirs: %s)", name, valueIn(own), theirs[0]),
					isSoftware: name == versionKey, isOpaque: isSet && value == "" || name == "DropInPaths",
				})
			}
		}
	}
	return found
}

// switchWords makes the spellings of a switch equal.
var switchWords = map[string]string{"on": "1", "true": "1", "yes": "1", "off": "0", "false": "0", "no": "0"}

func isDifference(name, own, theirs string) bool {
	if slices.Contains(perNodeOptions, name) && own != notSet && theirs != notSet {
		return false
	}
	canonical := func(value string) string { return cmp.Or(switchWords[strings.ToLower(value)], value) }
	return canonical(own) != canonical(theirs)
}

func (e *Evidence) version() map[string]string {
	if version := cmp.Or(e.Log.Last().Version, e.facts().Version); version != "" {
		return map[string]string{versionKey: version}
	}
	return nil
}

// options returns the server's options, with those of the provider one by one.
func (e *Evidence) options() map[string]string {
	options := maps.Clone(cmp.Or(e.Settings, &Settings{}).Options)
	if list := options[providerOptions]; list != "" {
		delete(options, providerOptions)
		for option := range strings.SplitSeq(list, ";") {
			if name, value, _ := strings.Cut(option, "="); strings.TrimSpace(name) != "" {
				options[strings.TrimSpace(name)] = strings.TrimSpace(value)
			}
		}
	}
	return options
}

func (e *Evidence) programs() map[string]string {
	states := map[string]string{}
	for _, p := range e.facts().Programs {
		states[p.Name] = "installed"
		if p.Missing {
			states[p.Name] = "not installed"
		}
	}
	return states
}

func (e *Evidence) directoryOwner() map[string]string {
	if s := e.storage(); s.Owner != "" {
		return map[string]string{"the owner of the data directory": s.Owner}
	}
	return nil
}

func (e *Evidence) unitSettings() map[string]string { return e.manager().Settings }
