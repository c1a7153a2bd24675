package nodestate

import (
	"path"
	"slices"
	"strings"
)

var mountEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// MountPoints returns those of a table in the format of fstab(5), which /proc/mounts has too. It omits entries with "noauto".
func MountPoints(table string) (points []string) {
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		if len(fields) < 3 || strings.HasPrefix(fields[0], "#") || !path.IsAbs(fields[1]) {
			continue
		}
		if len(fields) == 3 || !slices.Contains(strings.Split(fields[3], ","), "noauto") {
			points = append(points, path.Clean(mountEscapes.Replace(fields[1])))
		}
	}
	return points
}
