package startlog

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A Replacement is an SST that overwrote a Galera node's data with that of another history.
type Replacement struct {
	File     string    `json:"file"`
	Offset   int64     `json:"offset"`
	Time     time.Time `json:"time,omitzero"`
	OldUUID  string    `json:"old_uuid"`
	OldSeqno int64     `json:"old_seqno"` // -1 if the node did not know it
	NewUUID  string    `json:"new_uuid"`
	NewSeqno int64     `json:"new_seqno"`
}

// comparedState matches the two lines after "State transfer required:".
var comparedState = regexp.MustCompile(`(Group|Local) state: ([0-9a-f-]{36}):(-?\d{1,18})`)

// lastReplacement returns nil if there is none. An SST that was interrupted leaves the zero UUID, so a later attempt may complete it.
func lastReplacement(attempts []*Attempt) (completed *Replacement) {
	var pending *Replacement
	var group Replacement
	for _, a := range attempts {
		for _, line := range a.lines {
			if line.milestone != groupStateShown && line.milestone != localStateShown {
				continue
			}
			for _, match := range comparedState.FindAllStringSubmatch(line.Text, 2) {
				seqno, _ := strconv.ParseInt(match[3], 10, 64) // 18 digits fit
				switch uuid := match[2]; {
				case match[1] == "Group":
					group = Replacement{NewUUID: uuid, NewSeqno: seqno}
				case uuid == group.NewUUID:
					pending = nil
				case group.NewUUID != "" && strings.Trim(uuid, "0-") != "":
					pending = &Replacement{line.File, line.Offset, line.Time, uuid, seqno, group.NewUUID, group.NewSeqno}
				}
			}
		}
		if pending != nil && a.Reached >= Received {
			completed, pending = pending, nil
		}
	}
	return completed
}
