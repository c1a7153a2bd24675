//go:build trials

package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Contents is all that a server has.
type Contents struct {
	Writes []string          // the IDs of the clients' writes
	Rows   map[string]string // every column of every row, and every definition, by a key that names table and row
}

// CheckAgainst returns an error if a recovery ends worse than its control: it lacks an acknowledged write that the control has, or a row differs.
// A write that only one of them has excuses the rows that mention its ID: it was in flight, or the control has lost it.
func (c Contents) CheckAgainst(control Contents, acknowledged []string) error {
	onlyControl := without(control.Writes, c.Writes)
	if kept := without(onlyControl, without(onlyControl, acknowledged)); len(kept) > 0 {
		return fmt.Errorf("%d acknowledged writes are missing that the control has, such as %s", len(kept), kept[0])
	}
	return c.compareRows(control, slices.Concat(onlyControl, without(c.Writes, control.Writes)))
}

// CheckEqual returns an error if two servers differ in anything.
func (c Contents) CheckEqual(other Contents) error { return c.compareRows(other, nil) }

// Lacks returns the acknowledged writes that the server does not have.
func (c Contents) Lacks(acknowledged []string) []string { return without(acknowledged, c.Writes) }

func (c Contents) compareRows(other Contents, excusing []string) error {
	keys := slices.Concat(slices.Collect(maps.Keys(c.Rows)), slices.Collect(maps.Keys(other.Rows)))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		own, hasOwn := c.Rows[key]
		theirs, hasTheirs := other.Rows[key]
		isExcuse := func(id string) bool { return strings.Contains(key+" "+own+" "+theirs, id) }
		if (own != theirs || hasOwn != hasTheirs) && !slices.ContainsFunc(excusing, isExcuse) {
			return fmt.Errorf("%s differs: %.300q against %.300q", key, own, theirs)
		}
	}
	return nil
}

func without(ids, others []string) []string {
	isOther := map[string]bool{}
	for _, id := range others {
		isOther[id] = true
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return isOther[id] })
}
