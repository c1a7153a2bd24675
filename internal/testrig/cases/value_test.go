package cases

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// A value is a piece of JSON, "" for an absent one. It stays text, because patterns depend on the order of its keys,
// and a Raft ID does not fit into a float.
type value string

func (v *value) UnmarshalJSON(data []byte) error {
	*v = value(data)
	return nil
}

func quoted(text string) value {
	data, _ := json.Marshal(text) // a string always has an encoding
	return value(data)
}

// items returns nil unless the value is an array.
func (v value) items() (items []value) {
	_ = json.Unmarshal([]byte(v), &items)
	return items
}

// fields returns nil unless the value is an object.
func (v value) fields() (fields map[string]value) {
	_ = json.Unmarshal([]byte(v), &fields)
	return fields
}

// at follows a path such as clusters[0].nodes[name=n1].start. A negative index counts from the end.
func (v value) at(path string) value {
	for _, key := range strings.FieldsFunc(path, func(c rune) bool { return strings.ContainsRune(".[]", c) }) {
		if strings.HasPrefix(string(v), "[") {
			v = selectItem(v.items(), key)
		} else {
			v = v.fields()[key]
		}
	}
	return v
}

func selectItem(items []value, key string) value {
	if name, want, isSearch := strings.Cut(key, "="); isSearch {
		return lists.First(items, func(item value) bool { return item.at(name).text() == want })
	}

	index, err := strconv.Atoi(key)
	if index < 0 {
		index += len(items)
	}
	if err != nil || index < 0 || index >= len(items) {
		return ""
	}
	return items[index]
}

func (v value) isNull() bool { return v == "" || v == "null" }

// isSet reports whether a value is neither null, false, zero nor empty.
func (v value) isSet() bool {
	return !slices.Contains([]string{"null", "false", "0", `""`, "[]", "{}"}, v.String())
}

func (v value) equals(other value) bool { return v.String() == other.String() }

var stringOrSeparator = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[,:]`)

// String returns the JSON on one line, with a space after each comma and colon, and without optional escapes.
func (v value) String() string {
	var compact bytes.Buffer
	if json.Compact(&compact, []byte(v)) != nil {
		return "null"
	}

	return stringOrSeparator.ReplaceAllStringFunc(compact.String(), func(token string) string {
		if len(token) == 1 {
			return token + " "
		}
		return strconv.Quote(value(token).text())
	})
}

// text is what a pattern is matched against: the content of a string, or else the JSON.
func (v value) text() (text string) {
	if v.isNull() || json.Unmarshal([]byte(v), &text) != nil {
		return v.String()
	}
	return text
}

func (v value) sortedTexts() []string {
	return slices.Sorted(slices.Values(lists.Map(v.items(), value.text)))
}
