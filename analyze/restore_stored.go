package analyze

import "strings"

// Point returns the time and the position that a restore reaches. Either may be "". Bundles before 0.36.0 have both only in Reaches.
func (s *BackupSet) Point() (time, position string) {
	if s.Time != "" || s.Position != "" {
		return s.Time, s.Position
	}

	time, position, _ = strings.Cut(s.Reaches, ", ")
	if !strings.HasSuffix(time, "UTC") {
		return "", position
	}
	return time, position
}
