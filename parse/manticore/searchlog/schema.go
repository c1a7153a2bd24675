package searchlog

import (
	"encoding/json"
	"errors"
	"io"
	"slices"
)

// An attributeType is an ESphAttr.
type attributeType uint32

const (
	typeInteger     attributeType = 1
	typeTimestamp   attributeType = 2
	typeBool        attributeType = 4
	typeFloat       attributeType = 5
	typeBigint      attributeType = 6
	typeString      attributeType = 7
	typeTokenCount  attributeType = 11
	typeJSON        attributeType = 12
	typeVector      attributeType = 15
	typeVectorArray attributeType = 16
	typeMulti       attributeType = 0x40000001
	typeMulti64     attributeType = 0x40000002
)

// hasVariableSize reports whether values are in the blob pool instead of the row.
func (t attributeType) hasVariableSize() bool {
	return slices.Contains([]attributeType{typeString, typeJSON, typeVector, typeVectorArray, typeMulti, typeMulti64}, t)
}

// Flags of schema/columninfo.h.
const (
	fieldStored       = 1
	attributeColumnar = 1
)

// The attributes that the server adds to a table (attribute.cpp).
const (
	blobLocator = "$_blob_locator"
	uuidID      = "@uuid_id"
)

// A Schema is the definition in a table's .meta (sphinx.cpp DumpFieldToJson, DumpAttrToJson).
// With the zero value, only changes that write no document can be decoded.
type Schema struct {
	Fields     []field     `json:"fields"`
	Attributes []attribute `json:"attributes"`
}

type field struct {
	Name  string `json:"name"`
	Flags uint32 `json:"flags"`
}

type attribute struct {
	Name    string        `json:"name"`
	Flags   uint32        `json:"flags"`
	Type    attributeType `json:"type"`
	Locator struct {
		Position int32 `json:"pos"` // in bits
		Bits     int32 `json:"bits"`
	} `json:"locator"`
}

func (a *attribute) isColumnar() bool { return a.Flags&attributeColumnar != 0 }

// ReadSchema reads a table's .meta. A percolate table gets the zero value: its schema describes
// the documents that are matched, not the stored queries.
func ReadSchema(in io.Reader) (*Schema, error) {
	var meta struct {
		Schema    Schema `json:"schema"`
		Percolate int    `json:"index_format_version"`
	}
	if err := json.NewDecoder(in).Decode(&meta); err != nil || meta.Percolate != 0 {
		return &Schema{}, err
	}
	return &meta.Schema, nil
}

func (s *Schema) hasAttribute(name string) bool {
	return slices.ContainsFunc(s.Attributes, func(a attribute) bool { return a.Name == name })
}

// UnstoredFields returns the full-text fields of which the server keeps only the index.
func (s *Schema) UnstoredFields() (names []string) {
	for _, f := range s.Fields {
		if f.Flags&fieldStored == 0 && !s.hasAttribute(f.Name) {
			names = append(names, f.Name)
		}
	}
	return names
}

// HasUUIDs reports whether clients know documents by UUIDs. The IDs of a Change are then internal
// ones, and differ between servers that have inserted the same UUID.
func (s *Schema) HasUUIDs() bool { return s.hasAttribute(uuidID) }

func (s *Schema) checkAddressable(r *reader, c *Change) {
	if len(c.Deleted)+len(c.Updates) > 0 && s.HasUUIDs() {
		r.fail(errors.New("it names documents by internal IDs, not by their UUIDs"))
	}
}
