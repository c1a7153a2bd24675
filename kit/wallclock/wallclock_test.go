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

	assert.Equal(t, known.String(), Of(known.Estimate()).String())
	assert.Equal(t, unknown, Of(unknown.Estimate()))
}

func TestAnUnknownZoneShortensAnAge(t *testing.T) {
	later := noon.Add(48 * time.Hour)
	assert.Equal(t, 50*time.Hour, Instant(later).Since(East(2*time.Hour).At(noon)))
	assert.Equal(t, 36*time.Hour, Instant(later).Since(Zone{}.At(noon)))
	assert.Equal(t, 34*time.Hour, Zone{}.At(later).Since(Instant(noon)))
	assert.Equal(t, 48*time.Hour, Zone{}.At(later).Since(Zone{}.At(noon)))
}
