package nodestate

import (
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
