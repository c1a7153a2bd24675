// Package gc tunes the garbage collector of test programs that allocate many short-lived buffers.
package gc

import (
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// usualLimit leaves room within 1 GiB for the program's code, and for what is allocated during a collection.
const usualLimit = 800 << 20

// CollectLessOften sets the ratio that lastwrite sets for itself, and limits the garbage. It is for TestMain.
// GOGC and GOMEMLIMIT in the environment win, so that a small machine can trade the speed for memory.
func CollectLessOften() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(usualLimit)
		go followLiveHeap()
	}
}

// followLiveHeap raises the limit while the tests need more: a collector that cannot get below its limit does nothing but collect.
func followLiveHeap() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	limit := int64(usualLimit)
	for range time.Tick(100 * time.Millisecond) {
		metrics.Read(live)
		if needed := max(usualLimit, int64(live[0].Value.Uint64())*3/2); needed != limit {
			limit = needed
			debug.SetMemoryLimit(limit)
		}
	}
}
