package analyze

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// DecodeEvidence reads what Reading.Evidence returned into v, a pointer to a struct whose
// first field is the string Schema. A field that v has and the data lacks is
// refused: it must never count as zero. Fields with omitempty may be missing, and
// keys that v does not know are passed over: a later program may add such fields
// without another schema.
func DecodeEvidence(data []byte, schema string, v any) error {
	var version struct {
		Schema string `json:"schema"`
	}
	if err := json.Unmarshal(data, &version); err != nil {
		return err
	}
	if version.Schema != schema {
		return fmt.Errorf("its schema is %q, but this version reads %q: "+
			"create the bundle again, or use the version that created it", version.Schema, schema)
	}
	c := checker{json.NewDecoder(bytes.NewReader(data))}
	if err := c.value(reflect.TypeOf(v), ""); err != nil {
		return err
	}
	return json.Unmarshal(data, v)
}

// A checker holds JSON against the type that it is to become.
type checker struct{ in *json.Decoder }

// value reads one value that is to become a t; nil takes everything.
func (c checker) value(t reflect.Type, at string) error {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t != nil && (t.Kind() == reflect.Interface || reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]())) {
		t = nil
	}
	token, err := c.in.Token()
	if err != nil {
		return err
	}
	switch token {
	case json.Delim('['):
		var element reflect.Type
		if t != nil && (t.Kind() == reflect.Slice || t.Kind() == reflect.Array) {
			element = t.Elem()
		}
		for c.in.More() {
			if err := c.value(element, at+"[]"); err != nil {
				return err
			}
		}
	case json.Delim('{'):
		return c.object(t, at)
	default:
		return nil
	}
	_, err = c.in.Token()
	return err
}

func (c checker) object(t reflect.Type, at string) error {
	fields := map[string]reflect.Type{}
	var missing []string
	if t != nil && t.Kind() == reflect.Struct {
		for _, f := range reflect.VisibleFields(t) {
			name, options, tagged := strings.Cut(f.Tag.Get("json"), ",")
			switch {
			case name == "-" || !f.IsExported() || f.Anonymous && name == "":
				continue
			case name == "":
				name = f.Name
			}
			fields[name] = f.Type
			if !tagged || !strings.Contains(options, "omitempty") {
				missing = append(missing, name)
			}
		}
	}
	for c.in.More() {
		token, err := c.in.Token()
		if err != nil {
			return err
		}
		name, _ := token.(string)
		field := fields[name]
		if t != nil && t.Kind() == reflect.Map {
			field = t.Elem()
		}
		if i := slices.Index(missing, name); i >= 0 {
			missing = slices.Delete(missing, i, i+1)
		}
		if err := c.value(field, at+"."+name); err != nil {
			return err
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("%s.%s is missing", at, missing[0])
	}
	_, err := c.in.Token()
	return err
}

// A StoredSource is an input whose nodes were read before: nothing is looked
// for in it, and no file of it has content.
type StoredSource interface {
	Source
	Stored() []StoredNode
}

// A StoredNode is one node of a StoredSource.
type StoredNode struct {
	System    string
	Name      string
	Candidate Candidate
	Evidence  []byte
	Observed  Observation
}

// A ReadNode is a node as it was found and read.
type ReadNode struct {
	System    string
	Candidate Candidate
	Reading   Reading
	Node      *Node
}

// A RepeatedReading goes back to some of its files after the first pass.
type RepeatedReading interface {
	Reading
	HasLostFiles() bool
}

// HasLostFiles reports whether files that a reading goes back to have been renamed or removed since it began. Its evidence may then be incomplete.
func (n ReadNode) HasLostFiles() bool {
	r, rereads := n.Reading.(RepeatedReading)
	return rereads && r.HasLostFiles()
}
