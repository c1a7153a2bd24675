package pointintime

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
)

// Two kinds of values depend on a time zone that no file names: those of statements that ran in the zone of their server's
// system, and stored generated columns.

// UnknownZone is the variable that a Loader sets to the name of a table whose generated columns it could not reproduce.
const UnknownZone = "@lastwrite_unknown_zone"

// UnknownZoneReason is the SQL for a message about it, NULL if it is not set.
const UnknownZoneReason = "CONCAT('generated columns of ', " + UnknownZone + ", ' need the time zone of their writers; first " + replay.SetTimeZone + "')"

// ZoneVariable is the variable in which a Loader may leave the zone that reproduces the generated columns of a table.
func ZoneVariable(origin Name) string {
	return fmt.Sprintf("@lastwrite_zone_%.4x", sha256.Sum256([]byte(origin.String())))
}

// inSystemZone counts the replayed statements that used the time zone of their server's system.
func (p *Plan) inSystemZone() (count int64) {
	needed, needs := needsOf(p.tables)
	for _, o := range p.schema.occurrences {
		if o.isInSystemZone && slices.ContainsFunc(o.written, func(t *table) bool { return needs[t] != nil && needs[t].rows >= o.group }) {
			count++
		}
	}
	for _, t := range needed {
		for _, c := range t.changes {
			if c.isInSystemZone && c.group <= needs[t].definition {
				count++
			}
		}
	}
	return count
}

// refuseOtherZone stops the load before it does anything. Only on the source is the system's zone known to be the right one.
func (s *stage) refuseOtherZone() {
	if s.counts.InSystemZone = s.inSystemZone(); s.counts.InSystemZone == 0 {
		return
	}
	for _, check := range s.Origin.ZoneChecks() {
		s.run("%s", check)
	}
}

// hasZoneColumns errs towards true for a definition in the logs.
func (t *table) hasZoneColumns() bool {
	return t.origin != nil && t.origin.HasZoneColumns || t.hasLoggedGeneration && t.mentionsTimestamps
}

// zone returns the SQL for the zone in which the generated columns of a table are computed.
func (t *table) zone() string {
	if t.origin == nil {
		return replay.LikeliestZone
	}
	return "IFNULL(" + ZoneVariable(t.origin.Name) + ", " + replay.LikeliestZone + ")"
}

// addZoneSteps makes the transaction compute the generated columns of the rows that it changes in their own zone.
func (s *stage) addZoneSteps(t *table) {
	if !t.hasZoneColumns() {
		return
	}
	s.executeIf(isGoingOn, "CALL %s.add_zone_steps(%d, %s, FALSE /*M! OR TRUE */)", s.work(), s.numberOf(t), t.zone())
}

// refuseUnknownZone keeps wrong generated values out of the live tables.
func (s *stage) refuseUnknownZone() {
	s.run("SET @lastwrite_refusal = IFNULL(@lastwrite_refusal, IF(%s, NULL, %s))", sqlout.IsPartialAllowed, UnknownZoneReason)
}
