package sieve

import (
	"encoding/binary"
	"slices"
)

// gramSize is the number of bytes that one load of the processor takes.
const gramSize = 8

// A gramFilter finds long words several times faster than skipping does, because no step depends on
// the one before. A word of 2*gramSize-1 bytes covers a whole block of gramSize bytes wherever it
// starts, so one look at each block of a text is enough.
type gramFilter [1 << 15]bool

// newGramFilter returns nil unless all words are long enough, and their case counts.
func newGramFilter(all []word) *gramFilter {
	if shortest(all) < 2*gramSize-1 || slices.ContainsFunc(all, func(w word) bool { return w.folded }) {
		return nil
	}
	f := &gramFilter{}
	for _, w := range all {
		for start := range gramSize {
			f[gramHash([]byte(w.text[start:]))] = true
		}
	}
	return f
}

func gramHash(text []byte) uint64 {
	const goldenRatio = 0x9e3779b97f4a7c15
	return binary.LittleEndian.Uint64(text) * goldenRatio >> (64 - 15)
}

// next returns the offset of the first block from an offset on that may be part of a word, or -1.
func (f *gramFilter) next(text []byte, from int) int {
	rest := text[from:]
	for ; len(rest) >= 4*gramSize; rest = rest[4*gramSize:] {
		if f[gramHash(rest)] || f[gramHash(rest[gramSize:])] || f[gramHash(rest[2*gramSize:])] || f[gramHash(rest[3*gramSize:])] {
			break
		}
	}
	for ; len(rest) >= gramSize; rest = rest[gramSize:] {
		if f[gramHash(rest)] {
			return len(text) - len(rest)
		}
	}
	return -1
}

// indexByGrams is index for words with a filter.
func (w *words) indexByGrams(text []byte) int {
	for block := w.grams.next(text, 0); block >= 0; block = w.grams.next(text, block+gramSize) {
		for start := max(0, block-gramSize+1); start <= block && start+w.least <= len(text); start++ {
			end := start + w.least - 1
			if w.startsWithWord(text[start:], pair(text[end-1], text[end])) {
				return start
			}
		}
	}
	return -1
}
