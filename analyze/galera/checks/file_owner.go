package checks

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// checkFileOwners reports files of another user. The fix covers the entire directory: a start
// that meets one more such file halfway can leave the Aria log unusable.
func checkFileOwners(_ *state.Comparison, m *state.Model) (found check.Problems) {
	for _, o := range m.ObstaclesOf(ondisk.WrongOwner) {
		h := m.Host()
		found = append(found, check.New("LWG061", m.Name(), m.At(o.At, o.Quote),
			"%s is not owned by the server's user (%s), so the server %s. Files were probably restored or edited as root. "+
				"Change the owner of the entire data directory.", o.At.File, o.Quote, accessFailure(o)).
			Refuses(o.Error).
			FixedBy(do.Own{
				Path: dataDirOn(m, h), Like: m.On(h, o.Like), Recursive: true,
				Title: "correct the owner of the data directory", Why: "the server cannot write to " + path.Base(o.At.File),
			}.On(h)))
	}
	return found
}

// checkFileModes reports files that their owner, the server, may not write.
func checkFileModes(_ *state.Comparison, m *state.Model) (found check.Problems) {
	for _, o := range m.ObstaclesOf(ondisk.WrongMode) {
		h := m.Host()
		found = append(found, check.New("LWG143", m.Name(), m.At(o.At, o.Quote),
			"%s is not readable and writable by its owner (%s), so the server %s. The data is not affected.", o.At.File, o.Quote, accessFailure(o)).
			Refuses(o.Error).
			FixedBy(do.Permit{
				Path: dataDirOn(m, h), Recursive: true,
				Title: "correct the file permissions", Why: "the server cannot write to " + path.Base(o.At.File),
			}.On(h)))
	}
	return found
}

func dataDirOn(m *state.Model, h *recovery.Host) string {
	return path.Dir(m.On(h, m.Layout.DataFile("ibdata1")))
}

func accessFailure(o ondisk.Obstacle) string {
	if o.Error == "" {
		return "cannot use all its tables"
	}
	return ends(o.Error)
}
