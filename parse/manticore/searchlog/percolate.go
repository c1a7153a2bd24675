package searchlog

import (
	"errors"
	"strings"
)

// storedQuery follows sphinxpq.cpp SaveStoredQueryImpl.
func (r *reader) storedQuery() Document {
	id := r.varint()
	if isSQL := r.varint() != 0; !isSQL {
		r.fail(errors.New("it stores a query of the JSON API"))
	}
	query, tags := r.text(), r.text()
	filterCount, nodeCount := r.varint(), r.varint()
	var filters []filter
	for range r.repeat(filterCount) {
		filters = append(filters, r.storedFilter())
	}
	var tree []treeNode
	for range r.repeat(nodeCount) {
		tree = append(tree, treeNode{int32(r.varint()), int32(r.varint()), int32(r.varint()), r.varint() != 0})
	}
	return Document{ID: int64(id), Columns: []Column{{"id", id}, {"query", query}, {"tags", tags}, {"filters", r.condition(filters, tree)}}}
}

func (r *reader) storedFilter() filter {
	f := filter{attribute: r.text()}
	for bit := range flagCount {
		f.flags |= r.varint() & 1 << bit
	}
	f.kind, f.quantifier, f.low, f.high = r.varint(), r.varint(), r.varint(), r.varint()
	valueCount, stringCount := r.varint(), r.varint()
	f.values = r.varints(valueCount)
	for range r.repeat(stringCount) {
		f.strings = append(f.strings, r.text())
	}
	return f
}

func (r *reader) varints(count uint64) (list []int64) {
	for range r.repeat(count) {
		list = append(list, int64(r.varint()))
	}
	return list
}

// deletedQueries follows sphinxpq.cpp SaveDeleteQuery_T.
func (r *reader) deletedQueries(c *Change) {
	c.Deleted = r.varints(r.varint())
	c.DeletedTags = strings.FieldsFunc(r.text(), func(c rune) bool { return c == ',' })
}

// loggedQueries follows sphinxpq.cpp SaveInsertDeleteQueries_T.
func (r *reader) loggedQueries(c *Change) {
	if r.varint() > 0 {
		r.fail(errors.New("it deletes stored queries by tags, of which the binary log has only hashes"))
	}
	c.Deleted = r.varints(r.varint())
	for range r.repeat(r.varint()) {
		c.Documents = append(c.Documents, r.storedQuery())
	}
}
