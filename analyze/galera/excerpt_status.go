package galera

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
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

// statusMeanings explains the values of wsrep_cluster_status and wsrep_local_state_comment.
var statusMeanings = map[string]string{
	"primary":        "The server was in a component with quorum. That does not show that it has all writes.",
	"non-primary":    "The server had no quorum, and refused queries. Other nodes may be Primary, or ahead.",
	"disconnected":   "The server was not connected to any cluster.",
	"donor/desynced": "It sent a state transfer, ran a backup, or had wsrep_desync=ON.",
	"joining":        "It waited for a state transfer.",
	"joined":         "It still applied the writes that it had missed.",
	"inconsistent":   "It had left the cluster because its data differs, and needs an SST.",
}

// quoteStatus quotes the rows of a status. A row that the text repeats has all its values, separated by commas.
func (r *remnant) quoteStatus(logs *recovery.LogReading) {
	var rows, meanings []string
	for _, name := range []string{"wsrep_cluster_status", "wsrep_local_state_comment", "wsrep_cluster_size", "wsrep_last_committed"} {
		for value := range strings.FieldsFuncSeq(r.Status[name], func(c rune) bool { return c == ',' }) {
			rows = append(rows, name+" "+value)
			if meaning := statusMeanings[strings.ToLower(value)]; meaning != "" {
				meanings = append(meanings, meaning)
			}
		}
	}
	if len(rows) == 0 {
		return
	}

	switch {
	case r.component() == "":
		meanings = append(meanings, "Without wsrep_cluster_status, these rows do not show whether the server had quorum.")
	case strings.Contains(r.component(), ","):
		meanings = []string{"These rows are of several servers, or of several times. Only Primary means quorum."}
	}
	logs.Quote(r.Excerpt, strings.Join(rows, ", "), time.Time{}, strings.Join(meanings, " "), false)
}

// describeStatus repeats what the servers report. It gives no order: the rows show neither the other members,
// nor whether a Primary node has all writes.
func describeStatus(nodes []*remnant, logs *recovery.LogReading) (sentences []string) {
	stated := lists.Where(nodes, func(r *remnant) bool { return r.component() != "" })
	for _, component := range lists.Distinct(stated, (*remnant).component) {
		group := lists.Where(stated, func(r *remnant) bool { return r.component() == component })
		labels := logs.Labels(lists.Map(group, func(r *remnant) *analyze.Excerpt { return r.Excerpt })...)
		subject := prose.Either(len(labels) == len(group), "The status of "+prose.Join(labels), "A status")
		sentences = append(sentences, subject+" is "+strings.ReplaceAll(component, ",", " and ")+".")
	}

	isOutside := func(r *remnant) bool { return !r.runs() || r.lacksQuorum() }
	if slices.ContainsFunc(nodes, (*remnant).primary) && slices.ContainsFunc(nodes, isOutside) {
		sentences = append(sentences, "Compare the data before another node joins: a join discards any writes that the Primary Component lacks.")
	}
	return sentences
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
