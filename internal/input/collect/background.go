package collect

import (
	"sync"

	"github.com/lastwrite/lastwrite/kit/crash"
)

// inBackground starts a query, and returns the function that waits for its result.
func inBackground[T any](query func() T) (wait func() T) {
	result := make(chan T, 1)
	go func() {
		defer crash.Exit()
		result <- query()
	}()
	return sync.OnceValue(func() T { return <-result })
}
