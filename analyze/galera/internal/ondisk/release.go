package ondisk

import (
	"fmt"
	"strings"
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
