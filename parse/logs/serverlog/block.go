package serverlog

import (
	"bytes"
)

// Limits of blocks: no real view has as many members.
const (
	maxMembers   = 256
	maxBlockSize = 2000 // lines
)

// A block takes the lines after the one that begins it. It returns whether
// the line belongs to it and whether the block ends with it.
type block func(e *Event, text []byte) (mine, done bool)

// blockFor returns the block that a message begins, and fills the event with
// what is in the message itself.
func blockFor(message []byte, e *Event) block {
	switch {
	case bytes.HasPrefix(message, []byte("Quorum results:")):
		e.Kind = Quorum
		return quorumLine
	case bytes.HasPrefix(message, []byte("View:")), bytes.HasPrefix(message, []byte("=====")):
		e.Kind = ClusterView
		return clusterViewLine
	case bytes.HasPrefix(message, []byte("Recovered view from SST:")):
		e.Kind = RecoveredView
		return clusterViewLine
	case bytes.HasPrefix(message, []byte("Votes over ")):
		e.Kind = VoteTally
		e.Position, _, _ = position(message[len("Votes over "):])
		return voteLine
	case bytes.HasPrefix(message, []byte("State transfer required:")):
		e.Kind = TransferRequired
		return transferLine
	case bytes.HasPrefix(message, []byte("GCache DEBUG: opened preamble:")):
		e.Kind = GCachePreamble
		return preambleLine
	case bytes.HasPrefix(message, []byte("Read config:")):
		e.Kind = ArbitratorConfig
		return arbitratorLine
	}
	return nil
}

// quorumLine reads "key = value," (gcs/src/gcs_group.cpp
// group_post_state_exchange).
func quorumLine(e *Event, text []byte) (mine, done bool) {
	key, value, ok := bytes.Cut(text, []byte("="))
	if !ok {
		return false, false
	}
	switch string(bytes.TrimSpace(key)) {
	case "act_id":
		e.Position.Seqno, _, _ = number(bytes.TrimSpace(value))
	case "group UUID":
		e.Position.UUID, _, e.Position.Set = uuid(bytes.TrimSpace(value))
		return true, true
	}
	return true, false
}

// clusterViewLine reads the block that wsrep-lib prints for a view
// (wsrep-lib src/view.cpp wsrep::view::print).
func clusterViewLine(e *Event, text []byte) (mine, done bool) {
	if bytes.HasPrefix(text, []byte("=====")) {
		return true, e.Position.Set
	}
	key, value, ok := bytes.Cut(text, []byte(":"))
	if !ok {
		return false, false
	}
	value = bytes.TrimSpace(value)
	switch string(key) {
	case "id":
		e.Position, _, _ = position(value)
	case "status":
		e.To = clean(value)
	default:
		if _, _, ok := number(key); ok {
			id, name, found := bytes.Cut(value, []byte(","))
			if id, _, isUUID := uuid(id); found && isUUID && len(e.Members) < maxMembers {
				e.Members = append(e.Members, Member{UUID: id, Name: clean(name)})
			}
		}
	}
	return true, false
}

// voteLine reads "9274081264c4cd14:   1/3" and "Winner: …" (gcs/src/gcs_group.cpp
// group_recount_votes).
func voteLine(e *Event, text []byte) (mine, done bool) {
	if winner, ok := bytes.CutPrefix(text, []byte("Winner: ")); ok {
		e.Code = clean(winner)
		return true, true
	}
	if bytes.HasPrefix(text, []byte("Waiting for more votes")) {
		return true, true
	}
	code, counts, ok := bytes.Cut(text, []byte(":"))
	_, _, isNumber := number(bytes.TrimSpace(counts))
	return ok && isNumber && len(code) <= 16, false
}

// transferLine reads "Group state: …" and "Local state: …" (galera/src/
// replicator_smm.cpp).
func transferLine(e *Event, text []byte) (mine, done bool) {
	if c := match("Group state: %p", text); c != nil {
		e.Other = c.p[0]
		return true, e.Position.Set
	}
	if c := match("Local state: %p", text); c != nil {
		e.Position = c.p[0]
		return true, e.Other.Set
	}
	return false, false
}

// preambleLine reads what the provider found in galera.cache (gcache/src/
// gcache_rb_store.cpp RingBuffer::open_preamble).
func preambleLine(e *Event, text []byte) (mine, done bool) {
	key, value, ok := bytes.Cut(text, []byte(":"))
	if !ok {
		return false, false
	}
	value = bytes.TrimSpace(value)
	switch string(key) {
	case "UUID", "GID":
		e.Position.UUID, _, e.Position.Set = uuid(value)
		e.Position.Seqno = -1
	case "Synced":
		return true, true
	}
	return true, false
}

// arbitratorLine reads garbd's configuration (garb/garb_config.cpp
// operator<<).
func arbitratorLine(e *Event, text []byte) (mine, done bool) {
	key, value, ok := bytes.Cut(text, []byte(":"))
	if !ok {
		return false, true
	}
	switch k := string(key); k {
	case "name", "group":
		e.Options = append(e.Options, Option{k, clean(value)})
	case "address", "sst", "donor", "workdir", "log", "options", "daemon", "cfg":
	default:
		return false, true
	}
	return true, len(e.Options) > maxMembers
}
