package startlog

import "slices"

// HasRestoredView reports whether the server's last Primary Component formed by itself, from the saved views of its members.
// Galera marks that one like a forced one (codership/galera gcomm/src/pc_proto.cpp, the call of send_install(true)).
func (h *History) HasRestoredView() bool {
	if h == nil {
		return false
	}
	for _, a := range slices.Backward(h.Attempts) {
		if a.seen[primaryView] {
			restored := a.lastAt[viewRestored]
			return !restored.IsZero() && a.lastAt[primaryView].Sub(restored).Abs() <= warningGap
		}
	}
	return false
}
