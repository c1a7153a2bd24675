package innodb

import (
	"encoding/binary"
	"slices"
	"sort"

	"github.com/lastwrite/lastwrite/parse"
)

// maxBlankRuns bounds Result.Blank. A server leaves a few runs, and so does a failed copy.
const maxBlankRuns = 1 << 16

// A PageRun is a range of consecutive pages.
type PageRun struct{ First, Count uint32 }

// inUse reports whether the tablespace says that a page is allocated. It is false if the page with
// the descriptors is unreadable.
func (v *verifier) inUse(number uint32) bool {
	s := v.result.Space
	if number%uint32(s.Physical) == 0 { // the descriptors themselves
		return number < v.limit
	}
	isDescribed := len(v.extents) > 0 && (number < v.limit || v.result.Guessed)
	return isDescribed && isPrepared(v.extents, s, number) && !v.free(number) && !v.isDoublewriteFragment(number)
}

// isDoublewriteFragment reports whether a page may be one of the single pages that the doublewrite segment
// takes before it gets whole extents. They are never written (MariaDB storage/innobase/buf/buf0dblwr.cc
// buf_dblwr_t::create, include/fsp0fsp.h FSEG_FRAG_ARR).
func (v *verifier) isDoublewriteFragment(number uint32) bool {
	const fragments, slot = 64, 4
	d := v.areas
	if d == nil || number >= d.first {
		return false
	}
	inode := v.inodes[d.inodePage]
	start := d.inodeOffset + fragments
	end := start + slot*int(d.length/2)
	if end > len(inode) {
		return true
	}
	for entry := range slices.Chunk(inode[start:end], slot) {
		if binary.BigEndian.Uint32(entry) == number {
			return true
		}
	}
	return false
}

// learnLimit reads from the first page how many pages were ever prepared for use.
func (v *verifier) learnLimit(page []byte) { v.limit = binary.BigEndian.Uint32(page[offFSPLimit:]) }

func (r *Result) addBlank(number uint32) {
	if n := len(r.Blank); n > 0 && r.Blank[n-1].First+r.Blank[n-1].Count == number {
		r.Blank[n-1].Count++
	} else if n < maxBlankRuns {
		r.Blank = append(r.Blank, PageRun{number, 1})
	}
}

// IsBlank reports whether a page is in Blank.
func (r *Result) IsBlank(number uint32) bool {
	i := sort.Search(len(r.Blank), func(i int) bool { return r.Blank[i].First > number })
	return i > 0 && number-r.Blank[i-1].First < r.Blank[i-1].Count
}

// CountBlank counts the pages of Blank as damaged, except those that the redo log initializes or
// frees, and returns their number.
func (r *Result) CountBlank(isMade func(number uint32) bool) (count uint64) {
	for _, run := range r.Blank {
		for i := range run.Count {
			number := run.First + i
			if isMade(number) {
				continue
			}
			count++
			if len(r.BadPages) >= MaxDamage {
				continue
			}
			size := int64(r.Space.Physical)
			span := parse.Span{File: r.File, Offset: int64(number-r.First) * size, Length: size, Field: pageField(number)}
			r.BadPages = append(r.BadPages, BadPage{number, span.Offset, Verdict{Kind: Zero, Problem: Blank}})
			r.Damage = append(r.Damage, parse.Damage{Span: span, Kind: parse.BadValue, Want: "a page in use", Got: "only zeros"})
		}
	}
	r.Damaged += count
	r.Damage = slices.Clip(r.Damage[:min(len(r.Damage), MaxDamage)])
	return count
}
