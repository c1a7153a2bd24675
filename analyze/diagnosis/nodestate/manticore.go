package nodestate

import (
	"cmp"
	"slices"
	"strings"
)

// ManticoreState returns the state that the status variables of searchd show, "" unless all its clusters agree.
func ManticoreState(values map[string]string) (state State) {
	states := map[State]bool{}
	for name, value := range values {
		cluster, isStatus := strings.CutSuffix(name, "_status")
		isClusterState := slices.Contains([]string{"primary", "non-primary", "recovery-required"}, value)
		switch {
		case !isStatus, !isClusterState && values[cluster+"_node_state"] == "": // a variable of the provider, such as ist_receive_status
			continue
		case value == "primary" && values[cluster+"_node_state"] == "joining":
			state = Receiving
		default:
			state = map[string]State{"primary": Serving, "non-primary": NoQuorum}[value]
		}
		states[state] = true
	}

	if len(states) > 1 {
		return ""
	}
	return state
}

// ClustersWithoutQuorum names the clusters in which searchd answers that it is not primary. It can serve others meanwhile.
func (e *Evidence) ClustersWithoutQuorum() (names []string) {
	for name, value := range cmp.Or(e.facts().Reply, &Reply{}).Values {
		if parts := clusterVariable.FindStringSubmatch(name); parts != nil && (value == "non-primary" || value == "recovery-required") {
			names = append(names, parts[1])
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
