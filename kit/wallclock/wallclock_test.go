package wallclock

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

var noon = time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)

func TestMeasure(t *testing.T) {
	for ahead, want := range map[time.Duration]Zone{
		time.Second:                  East(0),
		-8*time.Hour - time.Second:   East(-8 * time.Hour),
		5*time.Hour + 45*time.Minute: East(5*time.Hour + 45*time.Minute),
		time.Hour + time.Minute:      {},
		-13 * time.Hour:              {},
		24 * time.Hour:               {},
	} {
		assert.Equal(t, want, Measure(noon.Add(ahead), noon, 2*time.Second), ahead)
	}
	assert.False(t, Measure(time.Time{}, time.Time{}, time.Second).IsKnown())
}

func TestOnlyAKnownZoneIsPrintedAsUTC(t *testing.T) {
	known, unknown := East(2*time.Hour).At(noon), Zone{}.At(noon)
	assert.Equal(t, "2027-01-04 10:00:00 UTC", known.String())
	assert.Equal(t, "2027-01-04 12:00:00 local time", unknown.String())
}

func TestAnUnknownZoneLeavesNearTimesUnordered(t *testing.T) {
	unknown := Zone{}.At(noon)
	for name, tt := range map[string]struct {
		time    Time
		other   time.Duration // after noon
		order   int
		isKnown bool
	}{
		"equal instants":        {East(time.Hour).At(noon), -time.Hour, 0, true},
		"a known zone":          {East(time.Hour).At(noon), 0, -1, true},
		"the same reading":      {unknown, 0, 0, false},
		"the westernmost zone":  {unknown, 12 * time.Hour, 0, false},
		"beyond it":             {unknown, 12*time.Hour + time.Second, -1, true},
		"beyond the east":       {unknown, -14*time.Hour - time.Second, 1, true},
		"an assumed zone":       {unknown.Assuming(East(time.Hour)), 0, 0, false},
		"after the limit":       {unknown.NotAfter(noon.Add(-time.Hour)), 0, -1, true},
		"a limit before it all": {unknown.NotAfter(noon.Add(-15 * time.Hour)), 0, 0, false},
	} {
		other := noon.Add(tt.other)
		order, isKnown := tt.time.Compare(Instant(other))
		assert.Equal(t, tt.order, order, name)
		assert.Equal(t, tt.isKnown, isKnown, name)
		assert.Equal(t, order < 0, tt.time.IsBefore(other), name)
		assert.Equal(t, order > 0, tt.time.IsAfter(other), name)
	}
}

func TestOnlyEvidenceMovesAnEstimate(t *testing.T) {
	berlin := East(time.Hour)
	assert.Equal(t, noon, Zone{}.At(noon).Estimate())
	assert.Equal(t, noon.Add(-time.Hour), Zone{}.At(noon).Assuming(berlin).Estimate())
	assert.Equal(t, noon, Instant(noon).Assuming(berlin).Estimate())
	assert.Zero(t, Time{}.Assuming(berlin).Estimate())
}

func TestAnUnknownZoneShortensAnAge(t *testing.T) {
	later := noon.Add(48 * time.Hour)
	assert.Equal(t, 50*time.Hour, Instant(later).Since(East(2*time.Hour).At(noon)))
	assert.Equal(t, 36*time.Hour, Instant(later).Since(Zone{}.At(noon)))
	assert.Equal(t, 34*time.Hour, Zone{}.At(later).Since(Instant(noon)))
	assert.Equal(t, 48*time.Hour, Zone{}.At(later).Since(Zone{}.At(noon)))
}
