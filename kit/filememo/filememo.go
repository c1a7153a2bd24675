// Package filememo lets the reader of a file leave its results for a later reader of the same file.
package filememo

import "sync"

// A Memo has one value of each type.
type Memo struct {
	mu     sync.Mutex
	values []any
}

// A Keeper is an open file that may have a memo. A file that has changed has an empty one.
type Keeper interface{ Memo() *Memo }

// Of returns the file's value of a type, which is zero at first. It returns nil if the file keeps no memo.
func Of[T any](file any) *T {
	keeper, ok := file.(Keeper)
	if !ok || keeper.Memo() == nil {
		return nil
	}

	m := keeper.Memo()
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, value := range m.values {
		if found, ok := value.(*T); ok {
			return found
		}
	}
	value := new(T)
	m.values = append(m.values, value)
	return value
}
