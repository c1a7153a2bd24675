package serverlog

import (
	"bytes"
	"regexp"
	"strings"
)

// A rule turns a message into an event.
type rule struct {
	kind    Kind
	pattern string
	set     func(e *Event, c *capture) // nil: the first position, the first two numbers, the first text as Text
}

// A rulebook holds rules by the character that a message begins with, in their order.
type rulebook [256][]*rule

func newRulebook(rules []rule) *rulebook {
	b := &rulebook{}
	for i := range rules {
		r := &rules[i]
		for c := range b {
			if first := r.pattern[0]; first == '%' || int(first) == c {
				b[c] = append(b[c], r)
			}
		}
	}
	return b
}

var wsrepBook, innodbBook, innodbErrorBook, serverBook = newRulebook(wsrepRules), newRulebook(innodbRules), newRulebook(innodbErrors), newRulebook(serverRules)

// apply fills an event by the first rule that matches, and the capture with what its
// verbs matched.
func (b *rulebook) apply(message []byte, e *Event, c *capture) bool {
	if len(message) == 0 {
		return false
	}
	for _, r := range b[message[0]] {
		if !c.match(r.pattern, message) {
			continue
		}
		e.Kind = r.kind
		if r.set == nil {
			e.Position, e.Other, e.First, e.Last, e.Text = c.p[0], c.p[1], c.d[0], c.d[1], c.s[0]
		} else {
			r.set(e, c)
		}
		return true
	}
	return false
}

func fromTo(e *Event, c *capture) { e.From, e.To = c.s[0], c.s[1] }

func shifted(e *Event, c *capture) { e.From, e.To, e.First = c.s[0], c.s[1], c.d[0] }

func named(e *Event, c *capture) { e.Name = c.s[0] }

func script(e *Event, c *capture) { e.Text, e.From = c.s[0], c.s[1] }

func voted(e *Event, c *capture) {
	e.Position = c.p[0]
	e.Code, _, _ = strings.Cut(c.s[0], " ")
}

func nothing(*Event, *capture) {}

// vote reads the two forms of a vote: "2(node3)" and "2.0 (node3)".
func vote(e *Event, c *capture) {
	e.Member.Name, e.Position, e.Code, e.Text = c.s[0], c.p[0], c.s[1], errorOf(c.rest)
}

// errorOf returns what is safe to show of an error's text, which may quote
// keys and values: "Success", or the number of the error.
func errorOf(text []byte) string {
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("Success")) {
		return "Success"
	}
	codes := errorCode.FindAll(text, -1)
	if codes == nil {
		return ""
	}
	return string(codes[len(codes)-1])
}

var errorCode = regexp.MustCompile(`Error_code: \d{1,10}`)

func transferDone(success bool) func(*Event, *capture) {
	return func(e *Event, c *capture) {
		e.Donor.Name, e.Member.Name, e.Flag = c.s[0], c.s[1], success
	}
}

// wsrepRules are messages of the provider and of the server's wsrep code,
// without "WSREP: ". Rules with a longer pattern are before those that their
// pattern begins with.
var wsrepRules = []rule{
	{RecoveredPosition, "Recovered position: %p", nil},
	{RecoveredPosition, "Recovered position from storage: %p", func(e *Event, c *capture) { e.Position, e.Flag = c.p[0], true }},
	{RecoveredPosition, "Recovered position %p", nil},
	{SavedState, "Found saved state: %p, safe_to_bootstrap: %d", nil},
	{SavedState, "Found saved state: %p, safe_to_bootsrap: %d", nil}, // so misspelt in Galera 3
	{SavedState, "Found saved state: %p", nil},
	{StateFileUnreadable, "Could not open state file for reading", nothing},
	{StateFileUnreadable, "Could not open saved state file for reading", nothing},
	{StartPosition, "Loading provider %s initial position: %p", nil},
	{StartPosition, "Start replication", nothing},
	{GCSPosition, "Setting GCS initial position to %p", nil},
	{GCSPosition, "Setting initial position to %p", nil},
	{CertPosition, "####### Assign initial position for certification: %p", nil},
	{CertPosition, "Assign initial position for certification: %d, protocol version", nil},
	{ProviderLoaded, "wsrep_load(): %s loaded successfully", func(e *Event, c *capture) {
		e.Text, _, _ = strings.Cut(c.s[0], " by ")
	}},
	{ProviderConfig, "Passing config to GCS: ", nothing},
	{GCacheRecovered, "Recovering GCache ring buffer: found gapless sequence %d-%d", nil},
	{GCacheRecovered, "GCache::RingBuffer initial scan... %s gapless sequence %d-%d", nil},
	{GCacheUnrecovered, "Skipped GCache ring buffer recovery", nothing},
	{GCacheUnrecovered, "Recovering GCache ring buffer: Recovery failed", nothing},
	{GCacheUnrecovered, "Recovery failed, need to do full reset", nothing},
	{GCacheReset, "GCache history reset: %p -> %p", nil},
	{GCacheReset, "GCache history reset: old(%p) -> new(%p)", nil},
	{ServerStatus, "Server status change %s -> %s", fromTo},

	{NewGroup, "Starting new group from scratch: %u", nil},
	{Bootstrapping, "gcomm: bootstrapping new group '%s'", named},
	{BootstrapOption, "Connecting with bootstrap option: ", nothing},
	{BootstrapRefused, "It may not be safe to bootstrap", nothing},
	{BootstrapByOperator, "Bootstrapping primary", nothing},
	{ConnectFailed, "Failed to open channel '%s' at '%s': %d", named},
	{ConnectFailed, "failed to open gcomm backend connection: %d", nil},
	{ConnectFailed, "wsrep::connect(%s) failed: %d", named},
	{ConnectFailed, "gcs connect failed", nothing},
	{NoPrimary, "failed to reach primary view", nothing},
	{NoPrimary, "no nodes coming from prim view, prim not possible", nothing},
	{NoPrimary, "no nodes coming from prim view", nothing},
	{PCRestored, "restore pc from disk successfully", nothing},
	{PCNotRestored, "restore pc from disk failed", nothing},
	{PCPromoted, "promote to primary component", nothing},
	{PCSaved, "save pc into disk", nothing},

	{View, "view(", nothing},
	{Component, "New COMPONENT: primary = %s, bootstrap = %s, my_idx = %d, memb_num = %d", func(e *Event, c *capture) {
		e.Flag, e.Bootstrap, e.First, e.Last = c.s[0] == "yes", c.s[1] == "yes", c.d[0], c.d[1]
	}},
	{Connected, "Server %s connected to cluster at position %p with ID %u", func(e *Event, c *capture) {
		e.Name, e.Position, e.Other = c.s[0], c.p[0], c.p[1]
	}},
	{MemberSynced, "Member %d.%d (%s) synced with group", nothing},
	{Synced, "Synchronized with group, ready for connections", nothing},
	{NonPrimary, "Received NON-PRIMARY", nothing},
	{NonPrimary, "Non-primary view", nothing},
	{Desync, "Member %d.%d (%s) desyncs itself from group", nothing},
	{Desync, "Member %d.%d (%s) resyncs itself to group", nothing},
	{Shift, "Shifting %s -> %s (TO: %d)", shifted},
	{Shift, "Restored state %s -> %s (%d)", shifted},
	{SelfLeave, "Received SELF-LEAVE", nothing},
	{ShutdownBegin, "Received signal %d", nil},       // garbd
	{ShutdownComplete, "Exiting main loop", nothing}, // garbd
	{Suspected, "evs::proto(%s) suspecting node: %s", func(e *Event, c *capture) { e.Name = c.s[1] }},
	{Suspected, "declaring node with index %d suspected", nil},
	{TransferRequested, "Member %d.%d (%s) requested state transfer from '%s'. Selected %d.%d (%s)(%s) as donor", func(e *Event, c *capture) {
		e.From, e.To = c.s[1], c.s[3]
	}},
	{TransferImpossible, "Member %d.%d (%s) requested state transfer from '%s', but it is impossible", nothing},
	{TransferDone, "%d.%d (%s): State transfer to %d.%d (%s) complete", transferDone(true)},
	{TransferDone, "%d.%d (%s): State transfer to %d.%d (%s) failed", transferDone(false)},
	{TransferImpossible, "Requesting state transfer failed", nothing},
	{ISTReceiving, "Receiving IST: %d writesets, seqnos %d-%d", nothing},
	{ISTReceiving, "Prepared IST receiver for %d-%d", nil},
	{ISTReceived, "IST received: %p", nil},
	{ISTNotFound, "IST first seqno %d not found from cache", nil},
	{ISTNotFound, "Cert index preload first seqno %d not found from gcache", nil},
	{ISTSending, "async IST sender starting to serve %s sending %d-%d", nothing},
	{ISTSending, "IST sender %d -> %d", nil},
	{ISTFailed, "Failed to receive IST", nothing},
	{ISTFailed, "got exception while reading IST stream", nothing},
	{ISTFailed, "Receiving IST failed", nothing},
	{ISTFailed, "async IST sender failed to serve", nothing},
	{SSTReceived, "SST received: %p", nil},
	{SSTSent, "SST sent: %p", nil},
	{SSTSent, "SST sending failed", func(e *Event, _ *capture) { e.Kind = SSTFailed }},
	{SSTInstalled, "Installed new state from SST: %p", nil},
	{SSTInstalled, "SST succeeded for position %p", nil},
	{SSTFailed, "SST failed: %d", nil},
	{SSTFailed, "SST request was cancelled", nothing},
	{SSTFailed, "State transfer from joiner to donor failed", nothing},
	{SSTFailed, "Process completed with error: wsrep_sst_%s --role '%s'", script},
	{SSTFailed, "Application received wrong state", nothing},
	{SSTFailed, "State transfer request failed unrecoverably", nothing},
	{SSTFailed, "Failed to prepare for 'rsync' SST", nothing},
	{SSTFailed, "Command did not run: wsrep_sst_%s --role '%s'", script},
	{SSTScript, "Running: 'wsrep_sst_%s --role '%s'", script},
	{ProviderPaused, "Provider paused at %p (%d)", nil},
	{ProviderResumed, "resuming provider at %d", nil},

	{VoteInitiated, "Member %d(%s) initiates vote on %p,%s:", vote},
	{VoteInitiated, "Member %d.%d (%s) initiates vote on %p,%s:", vote},
	{VoteResponded, "Member %d(%s) responds to vote on %p,%s:", vote},
	{VoteResponded, "Member %d.%d (%s) responds to vote on %p,%s:", vote},
	{Inconsistent, "Inconsistency detected: Inconsistent by consensus on %p", nil},
	{Inconsistent, "Vote %s on %p is inconsistent with group", voted},
	{VotedConsistent, "Vote %s on %p is consistent with group", voted},
	{InconsistencyOther, "Inconsistency detected", nothing},
	{ApplyFailed, "Failed to apply write set: gtid: %p server_id: %u", nil},
	{ApplyFailed, "Failed to apply write set: gtid: %p", nil},
	{ApplyFailed, "Failed to apply trx", nothing},
	{ApplyFailed, "Failed to apply write set", nothing},
	{EventApplyFailed, "Event %d %s apply failed: %d, seqno %d", nil},
	{EventApplyFailed, "RBR event %d %s apply warning: %d, %d", nil},
	{MarkedCorrupt, "Node consistency compromi", nothing}, // "compromized" in Galera 3
	{HistoryAhead, "Trying to continue unpaused monitor", nothing},
	{HistoryAhead, "Reversing history: %d -> %d", nil},
}
