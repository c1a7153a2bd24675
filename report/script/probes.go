package script

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// probes writes the function that selects the commands which observe a node's server.
func probes(b *bytes.Buffer, sites []analyze.Site) {
	var distinct []analyze.Probe
	numbers := map[analyze.Probe][]string{}
	for i, s := range sites {
		if s.Probe == nil {
			continue
		}
		if numbers[*s.Probe] == nil {
			distinct = append(distinct, *s.Probe)
		}
		numbers[*s.Probe] = append(numbers[*s.Probe], strconv.Itoa(i+1))
	}
	b.WriteString("\n# How the server of a node is observed.\n# shellcheck disable=SC1003,SC2016,SC2209 # these are commands for later\nselect_probe() {\n" +
		"protocol='' units='' snap_name='' ask_running='' ask_sql='' ask_members='' ask_peers=''\n" +
		"engine='' engine_volume='' ask_startable='' ask_joinable='' ask_log=''\ncase $1 in\n")
	for _, p := range distinct {
		b.WriteString(strings.Join(numbers[p], " | ") + ")\n")
		for _, v := range [][2]string{
			{"protocol", string(p.Protocol)}, {"units", p.Units}, {"snap_name", p.Snap}, {"ask_running", p.Running}, {"ask_sql", p.Query},
			{"ask_members", p.Members}, {"ask_peers", p.Peers}, {"ask_log", p.Log}, {"dump_copy", p.SaveDump},
			{"engine", p.Engine}, {"engine_volume", p.Volume}, {"ask_startable", p.Startable}, {"ask_joinable", p.Joinable},
			{"container_unit", p.ContainerUnit}, {"ask_leftovers", p.Leftovers}, {"operator_resumption", p.ResumeOperator},
		} {
			if v[1] != "" {
				fmt.Fprintf(b, "\t%s=%s\n", v[0], recovery.Quote(v[1]))
			}
		}
		b.WriteString("\t;;\n")
	}
	b.WriteString("*) ;;\nesac\n}\n")
}

// targetSettings returns the result that the script confirms.
func targetSettings(p *analyze.Plan, sites []analyze.Site) []setting {
	var expected analyze.Target
	if i := slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return c.Work.Confirms != nil }); i >= 0 {
		expected = *p.Commands[i].Work.Confirms
	}

	base := p.Base
	if p.Restore != nil { // the node that receives the backup
		base = p.Restore.Hosts[0]
	}

	settings := []setting{
		{name: "expected_members", value: strconv.Itoa(expected.Members)},
		{name: "expected_history", value: expected.History},
		{name: "expected_position", value: fmt.Sprint(expected.Position)},
		{"base", nodeNumbers([]string{base}, sites), "the node whose data is kept, 0 if it has no steps"},
	}
	if slices.ContainsFunc(sites, func(s analyze.Site) bool { return s.Probe != nil && s.Probe.Protocol == analyze.ManticoreProtocol }) {
		settings = append(settings, setting{name: "expected_cluster", value: expected.Cluster})
	}
	return settings
}
