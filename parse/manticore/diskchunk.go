package manticore

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"math/bits"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

// chunkVersion is the newest format of a disk chunk whose files are known here (src/sphinxint.h INDEX_FORMAT_VERSION).
// 73 and 74 have the files of 71 and 72 (src/docidlookup.h FixedIndexFormatVersion).
const chunkVersion = 74

// A DiskChunk is what the header of a disk chunk, its .sph file, says about the other files.
type DiskChunk struct {
	// Known is false for the binary header before 5.0.0, and for a newer format. Only Newer can be set then.
	Known    bool             `json:"known"`
	Rows     int64            `json:"rows"`      // deleted ones included
	MinSizes map[string]int64 `json:"min_sizes"` // of the files without which the chunk is not loaded, by extension
	Damage   *parse.Damage    `json:"damage"`

	Columns int    `json:"columns,omitempty"` // fields and attributes; 0 in older bundles
	Created string `json:"created,omitempty"` // as in TableMeta

	Newer *parse.Damage `json:"newer,omitempty"` // the number of a format that is not known here; nil in older bundles

	format chunkFormat
}

// A chunkFormat is what decoding the other files takes. Bundles do not have it.
type chunkFormat struct {
	version       int64
	rowBytes      int64 // 0 with columnar attributes
	checkpoints   int64 // of the dictionary
	skiplistBlock int64
	hasKeywords   bool // dict=keywords
	hasInlineHits bool // and no hitless words
}

var chunkKeys = []string{
	"index_format_version", "meta_created_time_utc", "schema", "docinfo", "min_max_index", "dict_checkpoints_offset", "dict_checkpoints",
	"index_settings", "dictionary_settings",
}

// CommonChunkFiles returns the extensions of the files that a disk chunk of any schema and version needs
// (src/sphinx.cpp CSphIndex_VLN::Prealloc).
func CommonChunkFiles() []string { return []string{".sph", ".spd", ".spe", ".spi", ".spm", ".spp"} }

// ReadDiskChunk reads a .sph file. It keeps no name of the schema. The error is for reading.
func ReadDiskChunk(in io.Reader, file string, size int64) (*DiskChunk, error) {
	r := bufio.NewReader(in)
	if magic, _ := r.Peek(4); string(magic) == "SPHX" { // the next read reports an error
		return &DiskChunk{}, nil
	}
	section := ""
	root, damage, err := readJSON(r, file, func(depth int, key string) bool {
		if depth == 1 {
			section = key
		}
		return slices.Contains(chunkKeys, section) && (depth <= 2 || section == "schema") // embedded word lists can be huge
	})
	version, hasVersion := root.child("index_format_version").integer()
	switch {
	case err != nil:
		return &DiskChunk{}, err
	case version > chunkVersion:
		span := root.child("index_format_version").span(file, "index_format_version")
		return &DiskChunk{Newer: &parse.Damage{Span: span, Kind: parse.NewVersion, Want: fmt.Sprintf("up to %d", chunkVersion), Got: fmt.Sprint(version)}}, nil
	case damage != nil:
		return &DiskChunk{Damage: damage}, nil
	case !hasVersion:
		span := parse.Span{File: file, Length: size}
		return &DiskChunk{Damage: &parse.Damage{Span: span, Kind: parse.BadText, Want: "the header of a disk chunk", Got: "other text"}}, nil
	}
	number := func(name string) int64 { // searchd omits zeros
		n, _ := root.child(name).integer()
		return min(max(n, 0), 1<<60)
	}
	c := &DiskChunk{Known: true, Rows: number("docinfo")}
	c.MinSizes = map[string]int64{".spd": 1, ".spe": 1, ".spp": 1, ".spi": number("dict_checkpoints_offset"), ".spm": (c.Rows + 31) / 32 * 4}
	if c.Rows > 0 {
		c.MinSizes[".spt"] = 1
		c.addSchemaFiles(root.child("schema"), number("min_max_index")*4)
	}
	c.Columns = countColumns(root.child("schema"))
	c.Created = creationTime(root)
	c.format = readChunkFormat(root)
	if c.Rows > 0 && !slices.ContainsFunc(root.child("schema").elements("attributes"), isColumnar) {
		c.format.rowBytes = c.MinSizes[".spa"] / c.Rows
	}
	return c, nil
}

// readChunkFormat knows the defaults that searchd omits (src/indexsettings.cpp).
func readChunkFormat(root *jsonValue) (f chunkFormat) {
	settings := root.child("index_settings")
	dictionary := root.child("dictionary_settings")
	hitFormat, _ := settings.child("hit_format").integer()
	block, _ := settings.child("skiplist_block_size").integer()
	f.version, _ = root.child("index_format_version").integer()
	f.checkpoints, _ = root.child("dict_checkpoints").integer()
	f.skiplistBlock = cmp.Or(block, 32)
	f.hasInlineHits = hitFormat == 1 && settings.child("hitless") == nil
	kind := cmp.Or(dictionary.child("dict_format"), dictionary.child("word_dict"))
	f.hasKeywords = kind == nil || kind.text == "keywords" || kind.text == "true"
	return f
}

func countColumns(schema *jsonValue) int {
	return len(schema.elements("fields")) + len(schema.elements("attributes"))
}

func creationTime(root *jsonValue) string {
	if x := root.child("meta_created_time_utc"); x != nil && len(x.text) <= 64 {
		return x.text
	}
	return ""
}

// Flags of fields and attributes (src/schema/columninfo.h).
const (
	fieldStored       = 1
	attributeColumnar = 1
)

func isColumnar(attribute *jsonValue) bool {
	flags, _ := attribute.child("flags").integer()
	return flags&attributeColumnar != 0
}

func (c *DiskChunk) addSchemaFiles(schema *jsonValue, attributeBytes int64) {
	for _, field := range schema.elements("fields") {
		if flags, _ := field.child("flags").integer(); flags&fieldStored != 0 {
			c.MinSizes[".spds"] = 1
		}
	}
	for _, attribute := range schema.elements("attributes") {
		if isColumnar(attribute) {
			c.MinSizes[".spc"] = 1
		} else {
			c.MinSizes[".spa"] = attributeBytes
		}
		if name := attribute.child("name"); name != nil && name.text == "$_blob_locator" {
			c.MinSizes[".spb"] = 1
		}
	}
}

// CountDeadRows counts the deleted rows in a .spm file, which has one bit for each row of a disk chunk.
func CountDeadRows(in io.Reader) (rows int64, err error) {
	buffer := make([]byte, 32<<10)
	for err == nil {
		var n int
		n, err = in.Read(buffer)
		for _, b := range buffer[:n] {
			rows += int64(bits.OnesCount8(b))
		}
	}
	if err == io.EOF {
		return rows, nil
	}
	return rows, err
}
