package checks

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkManifest reports a backup that lacks files of its own list.
func checkManifest(_ *state.Ranking, m *state.Member) check.Problems {
	h := m.Host
	if manifest := h.Files.At(ondisk.BackupManifest).Manifest; manifest != nil && manifest.IsDamaged {
		return check.Problems{check.New("LWM050", h.Name, h.File(ondisk.BackupManifest, "no list of files"),
			"manifest.json cannot be parsed, so it is unknown whether the backup is complete.")}
	}
	missing := h.MissingFromManifest()
	if len(missing) == 0 {
		return nil
	}
	p := check.New("LWM050", h.Name, h.File(missing[0], "missing"),
		"The backup lacks %s that its manifest.json lists, such as %s.", prose.Count(len(missing), "file"), missing[0])
	p.IsOfAnyFormat = true
	return check.Problems{p}
}
