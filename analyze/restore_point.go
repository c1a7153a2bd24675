package analyze

import (
	"strings"
	"time"
)

// PointParts returns the time and the position of Point, each "" if it is unknown. Bundles and plan files store only that text.
func (r *RestoreSummary) PointParts() (when, position string) {
	when, position, _ = strings.Cut(r.Point, ", ")
	if _, err := time.Parse(time.DateTime, when[:min(len(when), len(time.DateTime))]); err != nil {
		return "", position
	}
	return when, position
}
