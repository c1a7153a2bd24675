package step

import "github.com/lastwrite/lastwrite/analyze/steps/shell"

// SpaceUnknown is the message for a failure of MeasureSpace. That is no shortage, so it must not offer to delete anything.
const SpaceUnknown = "the free space is unknown, because df has failed. Fix that, and repeat this step"

// MeasureSpace sets $free to the free KiB on the file system of a path, and fails if it gets no number. Typed steps and recover.sh
// have no other test of space. It uses only the options of POSIX, and finds the column by the percentage after it: names can have spaces.
func MeasureSpace(path string) shell.Code {
	available := shell.Pipe(shell.Cmd("df -Pk "+path), shell.Cmd(`sed -n '2s/.* \([0-9][0-9]*\)  *[0-9]*%.*/\1/p'`))
	return shell.And(shell.Capture("free", available), shell.Cmd(`[ "$free" -ge 0 ] 2>/dev/null`))
}

// SpaceFunction returns MeasureSpace as the function measure_space of recover.sh.
func SpaceFunction() string {
	return "# measure_space sets $free to the free KiB on the file system of a path. It fails if df does not tell.\n" +
		"measure_space() { " + MeasureSpace(`"$1"`).Line() + "; }\n"
}
