// Package crash ends the program after a panic, with a short message instead of Go's trace of all goroutines.
package crash

import (
	"fmt"
	"os"
	"path"
	"runtime"
	"strings"
	"sync"
)

// Status is the exit status after a panic. Go's runtime uses it too, for the failures that cannot be recovered.
const Status = 2

const (
	modulePrefix = "github.com/lastwrite/lastwrite/"
	shownCallers = 3
	maxValue     = 200 // characters; a panic can quote its input
)

// exiting is never unlocked, so that only the first of several panicking workers prints.
var exiting sync.Mutex

// Exit ends the process if its goroutine is panicking. A panic cannot be recovered from another goroutine, so main and
// each goroutine that processes input defer it. With GOTRACEBACK set, the panic takes its usual course.
func Exit() {
	if os.Getenv("GOTRACEBACK") != "" {
		return
	}
	value := recover()
	if value == nil {
		return
	}

	exiting.Lock()
	fmt.Fprintf(os.Stderr, "lastwrite: internal error: %.*q\n", maxValue, fmt.Sprint(value))
	for _, caller := range ownCallers() {
		fmt.Fprintf(os.Stderr, "  at %s\n", caller)
	}
	fmt.Fprint(os.Stderr, "This is a bug in lastwrite. Do not use the output of this run.\n"+
		"Please report it with these lines, your command and `lastwrite version`.\n")
	os.Exit(Status)
}

// ownCallers returns the innermost positions in this module's code on the panicking stack.
func ownCallers() (positions []string) {
	const skipped = 3 // runtime.Callers, this function and Exit
	stack := make([]uintptr, 64)
	frames := runtime.CallersFrames(stack[:runtime.Callers(skipped, stack)])

	for hasMore := true; hasMore && len(positions) < shownCallers; {
		var frame runtime.Frame
		frame, hasMore = frames.Next()

		// The directory in frame.File is that of the build machine.
		if function, isOwn := strings.CutPrefix(frame.Function, modulePrefix); isOwn {
			pkg, _, _ := strings.Cut(function, ".")
			positions = append(positions, fmt.Sprintf("%s/%s:%d", pkg, path.Base(frame.File), frame.Line))
		}
	}
	return positions
}
