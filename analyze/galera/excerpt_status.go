package galera

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// readStatus takes the position that a running server reports. Only outside of a Primary Component is it final.
func (r *remnant) readStatus() {
	seqno, err := strconv.ParseInt(r.Status["wsrep_last_committed"], 10, 64)
	uuid, ok := galera.ParseUUID(cmp.Or(r.Status["wsrep_local_state_uuid"], r.Status["wsrep_cluster_state_uuid"]))
	if err == nil && ok && !uuid.IsZero() && seqno >= 0 {
		r.uuid, r.seqno, r.from, r.ended = uuid, seqno, "the running server", r.lacksQuorum()
	}
}

func (r *remnant) runs() bool { return r.Status != nil }

// component returns wsrep_cluster_status, or "" if that row was not provided.
func (r *remnant) component() string { return r.Status["wsrep_cluster_status"] }

func (r *remnant) primary() bool     { return strings.EqualFold(r.component(), "Primary") }
func (r *remnant) lacksQuorum() bool { return r.component() != "" && !r.primary() }

// unsyncedState explains the state of a running server that is not Synced, "" if its status shows none.
func (r *remnant) unsyncedState() string {
	state := r.Status["wsrep_local_state_comment"]
	meaning := map[string]string{
		"Donor/Desynced": "it sends a state transfer, runs a backup, or has wsrep_desync=ON",
		"Joining":        "it waits for a state transfer",
		"Joined":         "it still applies the writes that it missed",
		"Inconsistent":   "it has left the cluster, and needs an SST",
	}[state]
	return prose.If(meaning != "", "%s is %s: %s.", r.Name, state, meaning)
}

// describeStatus returns the headline for an input with status output. It repeats what the servers report. It
// gives no order: the rows show neither the other members, nor whether a Primary node has all writes.
func describeStatus(nodes []*remnant) string {
	running := lists.Where(nodes, (*remnant).runs)
	primary := lists.Where(nodes, (*remnant).primary)

	var sentences []string
	for _, component := range lists.Distinct(running, (*remnant).component) {
		group := lists.Where(running, func(r *remnant) bool { return r.component() == component })
		sentence := remnantNames(group) + prose.Verb(len(group), " reports ", " report ") + component + "."
		if component == "" {
			sentence = "The output of " + remnantNames(group) + " has no wsrep_cluster_status."
		}
		sentences = append(sentences, sentence)
	}

	outside := lists.Where(nodes, func(r *remnant) bool { return !r.runs() || r.lacksQuorum() })
	advice := "Do not bootstrap anything."
	switch {
	case len(primary) == 0:
		advice = "Do not bootstrap or restart yet: another node may be Primary, or ahead."
	case !fitOneComponent(primary):
		advice = "Their cluster sizes or UUIDs do not fit one component. If these are different servers at the " +
			"same time, it is a split brain: stop the applications, and compare the data."
	case len(outside) > 0:
		advice += " Compare the data before " + remnantNames(outside) + prose.Verb(len(outside), " joins", " join") +
			": a join discards any writes that the Primary Component lacks."
	}

	return strings.Join(append(sentences, advice), " ")
}

// fitOneComponent reports whether nodes that report Primary can be in one component. A row that is missing
// contradicts nothing.
func fitOneComponent(primary []*remnant) bool {
	isTooSmall := func(r *remnant) bool {
		size, err := strconv.Atoi(r.Status["wsrep_cluster_size"])
		return err == nil && size < len(primary)
	}

	uuids := lists.Distinct(primary, func(r *remnant) string { return r.Status["wsrep_cluster_state_uuid"] })
	uuids = slices.DeleteFunc(uuids, func(uuid string) bool { return uuid == "" })
	return len(uuids) <= 1 && !slices.ContainsFunc(primary, isTooSmall)
}
