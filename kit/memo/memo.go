// Package memo remembers the results of functions that depend on nothing but their argument.
package memo

import "sync"

// mostResults bounds the memory of one function. At that number, it forgets all.
const mostResults = 1 << 15

// Func returns a function that computes each result once. Goroutines may share it, and no caller may change a result.
func Func[K comparable, V any](compute func(K) V) func(K) V {
	var mutex sync.Mutex
	results := map[K]V{}
	return func(key K) V {
		mutex.Lock()
		defer mutex.Unlock()

		result, isKnown := results[key]
		if !isKnown {
			if len(results) == mostResults {
				clear(results)
			}
			result = compute(key)
			results[key] = result
		}
		return result
	}
}
