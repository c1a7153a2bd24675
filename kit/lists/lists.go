// Package lists has what the standard library's slices lack: lists made from lists.
package lists

import "slices"

// Where returns the elements of which something is true.
func Where[T any](list []T, is func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool { return !is(x) })
}

// First returns the first element of which something is true, and the zero value if
// there is none.
func First[T any](list []T, is func(T) bool) (first T) {
	if i := slices.IndexFunc(list, is); i >= 0 {
		first = list[i]
	}
	return first
}

// Map returns what f makes of each element, and never nil.
func Map[T, U any](list []T, f func(T) U) []U {
	out := make([]U, len(list))
	for i, x := range list {
		out[i] = f(x)
	}
	return out
}

// Distinct returns the values that elements have, each once.
func Distinct[T any, V comparable](list []T, value func(T) V) (out []V) {
	seen := map[V]bool{}
	for _, x := range list {
		if v := value(x); !seen[v] {
			seen[v] = true
			out = append(out, v)
		}
	}
	return out
}

// GroupBy returns the elements with equal keys, in the order in which the keys first occur.
func GroupBy[T any](list []T, key func(T) string) (groups [][]T) {
	index := map[string]int{}
	for _, x := range list {
		i, known := index[key(x)]
		if !known {
			i, groups = len(groups), append(groups, nil)
			index[key(x)] = i
		}
		groups[i] = append(groups[i], x)
	}
	return groups
}
