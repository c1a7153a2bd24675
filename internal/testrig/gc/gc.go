// Package gc tunes the garbage collector of test programs that allocate many short-lived buffers.
package gc

import (
	"os"
	"runtime/debug"
)

// CollectLessOften sets the ratio that lastwrite sets for itself. It is for TestMain.
// GOGC in the environment wins, so that a small machine can trade the speed for memory.
func CollectLessOften() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
}
