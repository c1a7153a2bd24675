package journal

import (
	"bytes"
	"cmp"
	"io"
	"path"
	"slices"
	"strings"
)

// unitFields name the unit of an entry: in its own messages, and in those of systemd about it
// (src/shared/logs-show.c, add_matches_for_unit_full).
var unitFields = []string{"_SYSTEMD_UNIT", "UNIT"}

// Messages returns the entries of some units in the form of "journalctl --output=short-iso --utc". units are names or
// patterns. The reader fails where the file is damaged, after the entries that could be found.
func (f *File) Messages(units []string) io.Reader {
	s := &search{File: f, units: units, visited: map[int64]bool{}}
	err := s.fields()
	slices.Sort(s.entries) // a file is only appended to
	return &messages{file: f, entries: slices.Compact(s.entries), fields: map[int64]field{}, err: cmp.Or(err, io.EOF)}
}

// A search collects the entries of some units by the indexes of a file, so it does not read those of other units.
type search struct {
	*File
	units   []string
	visited map[int64]bool
	entries []int64
}

// visit reports whether a chain of objects goes on. One that is damaged can be a loop.
func (s *search) visit(offset int64) bool {
	isNew := offset != 0 && !s.visited[offset]
	s.visited[offset] = true
	return isNew
}

// fields walks the whole hash table of fields. It has a few hundred, and their hash function depends on the release.
func (s *search) fields() error {
	for bucket := s.buckets; len(bucket) >= hashBucketSize; bucket = bucket[hashBucketSize:] {
		for offset := offsetAt(bucket, 0); s.visit(offset); {
			object, err := s.object(offset, fieldObject, atFieldName, maxValue)
			if err != nil {
				return err
			}
			if slices.Contains(unitFields, string(object[atFieldName:])) {
				if err := s.values(offsetAt(object, atFirstValue)); err != nil {
					return err
				}
			}
			offset = offsetAt(object, atNextField)
		}
	}
	return nil
}

// values walks the values of one field.
func (s *search) values(offset int64) error {
	for s.visit(offset) {
		object, payload, err := s.data(offset)
		if err != nil {
			return err
		}
		_, unit, _ := strings.Cut(string(payload), "=")
		isWanted := slices.ContainsFunc(s.units, func(pattern string) bool {
			matches, _ := path.Match(pattern, unit) // the patterns are well formed
			return matches
		})
		if isWanted {
			if err := s.addEntries(object); err != nil {
				return err
			}
		}
		offset = offsetAt(object, atNextValue)
	}
	return nil
}

func (s *search) addEntries(value []byte) error {
	const smallestEntry, itemWidth = atEntryItems, 8
	if first := offsetAt(value, atFirstEntry); first != 0 {
		s.entries = append(s.entries, first)
	}

	for offset := offsetAt(value, atEntryArray); s.visit(offset); {
		array, err := s.object(offset, entryArrayObject, atArrayItems, maxObject)
		if err != nil {
			return err
		}
		s.entries = append(s.entries, s.items(array[atArrayItems:], itemWidth)...)
		if int64(len(s.entries)) > s.size/smallestEntry { // the arrays overlap
			return errDamaged
		}
		offset = offsetAt(array, atNextArray)
	}
	return nil
}

type field struct{ name, value string }

// maxCachedFields bounds the memory for the fields that entries share, such as the host's name.
const maxCachedFields = 4096

// messages formats entries while they are read.
type messages struct {
	file    *File
	entries []int64
	fields  map[int64]field // by the offset of the data object
	pending bytes.Buffer
	err     error // to return after the entries
}

func (m *messages) Read(p []byte) (int, error) {
	for m.pending.Len() < len(p) && len(m.entries) > 0 {
		offset := m.entries[0]
		m.entries = m.entries[1:]
		if err := m.format(offset); err != nil {
			m.entries, m.err = nil, err
		}
	}
	if m.pending.Len() == 0 {
		return 0, m.err
	}
	return m.pending.Read(p)
}

func (m *messages) format(offset int64) error {
	const itemWidth = 16
	entry, err := m.file.object(offset, entryObject, atEntryItems, maxValue)
	if err != nil {
		return err
	}

	var host, identifier, command, pid, message string
	for _, item := range m.file.items(entry[atEntryItems:], itemWidth) {
		f, err := m.field(item)
		if err != nil {
			return err
		}
		switch f.name {
		case "_HOSTNAME":
			host = f.value
		case "SYSLOG_IDENTIFIER":
			identifier = f.value
		case "_COMM":
			command = f.value
		case "_PID":
			pid = f.value
		case "MESSAGE":
			message = f.value
		}
	}

	stamp := timeAt(entry, atRealtime).Format("2006-01-02T15:04:05-07:00")
	prefix := stamp + " " + cmp.Or(host, "-") + " " + cmp.Or(identifier, command, "unknown") + "[" + cmp.Or(pid, "0") + "]: "
	for line := range strings.Lines(message) {
		m.pending.WriteString(prefix + strings.TrimSuffix(line, "\n") + "\n")
	}
	return nil
}

func (m *messages) field(offset int64) (field, error) {
	if f, ok := m.fields[offset]; ok {
		return f, nil
	}
	_, payload, err := m.file.data(offset)
	if err != nil {
		return field{}, err
	}

	if len(m.fields) == maxCachedFields {
		clear(m.fields)
	}
	name, value, _ := strings.Cut(string(payload), "=")
	if name != "MESSAGE" {
		m.fields[offset] = field{name, value}
	}
	return field{name, value}, nil
}
