package ondisk

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Patch is a release such as 8.0.30.
type Patch [3]int

// PatchOf reads the release at the beginning of a version.
func PatchOf(version string) (p Patch) {
	_, _ = fmt.Sscanf(version, "%d.%d.%d", &p[0], &p[1], &p[2]) // what is missing stays 0
	return p
}

// Short is the release without its patch level, such as "10.4".
func (p Patch) Short() string { return fmt.Sprintf("%d.%d", p[0], p[1]) }

// Writer is who wrote the redo log: "MariaDB" or "MySQL", and the release.
func (e *Engine) Writer() (maker string, release Patch) {
	maker, version, _ := strings.Cut(e.Version, " ")
	return maker, PatchOf(version)
}

// releaseOf returns the newest release that the files name.
func (m *Directory) releaseOf(product string) analyze.Release {
	release := analyze.Release{Server: prose.Either(IsFromMySQL(product), analyze.ServerMySQL, analyze.ServerMariaDB)}
	consider := func(version, file string) {
		if series := ReleaseOf(version); slices.Compare(series[:], release.Series[:]) > 0 {
			release.Series, release.File = series, file
		}
	}

	if m.Backup != nil {
		consider(m.Backup.Version, m.Backup.File)
	}
	if m.Engine != nil {
		if maker, writer := m.Engine.Writer(); maker == release.Server { // a backup tool writes other numbers there, such as the date
			consider(writer.Short(), m.RedoFile())
		}
	}
	consider(m.Log.Version, m.Log.File)
	consider(m.UpgradedTo, m.Data)
	return release
}
