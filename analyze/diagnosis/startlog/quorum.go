package startlog

import (
	"regexp"
	"slices"
	"time"
)

// QuorumGained returns when the server last began to serve, the zero time if the log does not show that.
func (a *Attempt) QuorumGained() time.Time { return a.gainedQuorum }

// ViewChanged returns when the server last entered a Primary Component, which it also does whenever a member joins or leaves.
func (a *Attempt) ViewChanged() time.Time { return a.lastAt[primaryView] }

// QuorumLost returns when a server that had served lost its quorum or ended, the zero time if it has not.
func (a *Attempt) QuorumLost() time.Time {
	if !a.WasUp || a.State == Running || a.State == UnknownState {
		return time.Time{}
	}
	return a.Changed
}

// A SilentPeer is an address to which a Raft member could not connect.
type SilentPeer struct {
	Address string // IP:PORT
	Line    Quote
}

var (
	// silentDial matches the errors of Go's net.Dial that the other host has not sent. A closed port gives "connection refused".
	silentDial = regexp.MustCompile(`dial tcp (\S+): (?:i/o timeout|connect: (?:no route to host|network is unreachable|connection timed out))`)
	// leaderSearch matches the outcomes of a search for the leader (cowsql/go-cowsql internal/protocol/connector.go, errors.go).
	leaderSearch = regexp.MustCompile(`no known leader|no available (?:cowsql|dqlite) leader`)
)

// searchRound is longer than a daemon needs to try each member once.
const searchRound = 30 * time.Second

// SilentPeers returns the addresses that did not answer, if the log ends in a search for the leader. Each has its last line.
func (a *Attempt) SilentPeers() (peers []SilentPeer) {
	for _, at := range a.failedSearch() {
		line := a.lines[at]
		if dial := silentDial.FindStringSubmatch(line.Text); dial != nil {
			peers = append(peers, SilentPeer{dial[1], Quote{Text: line.Text, File: line.File, Offset: line.Offset, Time: line.Time}})
		}
	}
	return peers
}

// failedSearch returns the indexes of the last line that has found no leader, and of the last for each silent address.
// It is nil unless the log ends with both kinds.
func (a *Attempt) failedSearch() []int {
	if a.Family != "cowsql" || a.State != Starting && !a.isUp() {
		return nil
	}

	var dials []int
	search, seen := -1, map[string]bool{}
	for i, line := range slices.Backward(a.lines) {
		hasFoundLeader := line.milestone == clientsAccepted || line.milestone == unitReady
		if hasFoundLeader || line.Time.IsZero() || a.End.Sub(line.Time) > searchRound {
			break
		}

		if search < 0 && leaderSearch.MatchString(line.Text) {
			search = i
		}
		if dial := silentDial.FindStringSubmatch(line.Text); dial != nil && !seen[dial[1]] {
			seen[dial[1]], dials = true, append(dials, i)
		}
	}

	if search < 0 || len(dials) == 0 {
		return nil
	}
	return append(dials, search)
}
