package command

import (
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

// memoryLimit keeps the garbage collector from letting the heap grow to twice
// what is in use; most runs need no more than a few tens of MiB.
const memoryLimit = 96 << 20

// mostRoom is how much the heap may grow between two collections, up to three times its size. One that is much larger
// may grow by half: otherwise each collection takes longer, and as many are needed.
const mostRoom = 128 << 20

// LimitMemory sets the limit for the whole process, unless the environment has one,
// and raises it for inputs that need more: a collector that can't get below its limit
// does nothing but collect.
func LimitMemory(env invocation.Env) {
	if env.Getenv("GOMEMLIMIT") != "" {
		return
	}
	debug.SetMemoryLimit(memoryLimit)
	debug.SetGCPercent(400) // the limit is what counts
	go func() {
		limit := uint64(memoryLimit)
		used := []metrics.Sample{{Name: "/gc/heap/live:bytes"}} // what the last collection left
		for range time.Tick(50 * time.Millisecond) {
			metrics.Read(used)
			live := used[0].Value.Uint64()
			if needed := live + min(3*live, max(mostRoom, live/2)); needed > limit {
				limit = needed
				debug.SetMemoryLimit(int64(limit))
			}
		}
	}()
}
