package recovery

import "strings"

// ClientCommand returns the client that runs SQL from standard input, on a host for which CanReplay holds.
//
// Deprecated: use ReplayAction.
func (h *Host) ClientCommand() string {
	return strings.Replace(h.ReplayAction(0).Text, replayScript, "", 1)
}
