//go:build trials

// Package life takes real clusters on test hosts through events and outages, and recovers them as an operator would.
// The servers and the clients' ledger grade each recovery.
//
// The race times the README's route against the vendor's guide: docs/dev/trials-race.md. The lives, the power cuts, the
// operator's mistakes and the aimed outages are in docs/dev/trials-lives.md, and Compose and pods in docs/dev/trials-containers.md.
package life
