package galera

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// StateVersion is what the provider has written as the version of grastate.dat
// since Galera 2 (galera/src/saved_state.cpp VERSION).
const StateVersion = "2.1"

// MaxText is how much in bytes is looked at of a small text file of this
// family. Real ones have less than 1 KiB.
const MaxText = 64 << 10

// A SavedState is what the provider believes after it has read grastate.dat
// (galera galera/src/saved_state.cpp SavedState).
type SavedState struct {
	Version         string // read, and used for nothing; "0.8" if there is none
	UUID            UUID   // group UUID; zero: unsafe, inconsistent, or never joined
	Seqno           int64  // last committed seqno, -1 if it is not known
	SafeToBootstrap bool   // true if there is no such line
}

// DefaultState is what the provider believes without a file, and for each line
// that is missing in it.
func DefaultState() SavedState { return SavedState{Version: "0.8", Seqno: -1, SafeToBootstrap: true} }

// String returns "uuid:seqno", as servers print positions.
func (s SavedState) String() string { return fmt.Sprintf("%s:%d", s.UUID, s.Seqno) }

// Encode returns the text that the provider writes (saved_state.cpp
// write_file), whatever Version is.
func (s SavedState) Encode() []byte {
	safe := 0
	if s.SafeToBootstrap {
		safe = 1
	}
	return fmt.Appendf(nil, "# GALERA saved state\nversion: %s\nuuid:    %s\nseqno:   %d\nsafe_to_bootstrap: %d\n",
		StateVersion, s.UUID, s.Seqno, safe)
}

// A Field is what a text file says of one key.
type Field struct {
	parse.Span        // of the value; of the key if there is no value
	Present    bool   // the key is there, in a line that the provider reads
	Raw        string // the value as it is written, without blanks around it
}

// newField makes a Field of a key and the rest of its line.
func newField(file string, key reading, rest string) Field {
	f := Field{Present: true, Raw: strings.Trim(rest, blanks)}
	f.Span = parse.Span{File: file, Offset: key.offset, Length: int64(len(key.word)), Field: strings.TrimSuffix(key.word, ":")}
	if f.Raw != "" {
		f.Offset += f.Length + int64(strings.Index(rest, f.Raw))
		f.Length = int64(len(f.Raw))
	}
	return f
}

// A StateFile is the content of grastate.dat: the state that the provider
// reads from it, and what is written. Galera 2 wrote a line cert_index without
// a value and none of safe_to_bootstrap.
type StateFile struct {
	SavedState
	File string
	Size int64 // of the file in bytes; empty files belong to nodes that never finished a state transfer

	VersionField, UUIDField, SeqnoField, SafeField, CertIndexField Field

	Damage []parse.Damage
}

// ParseState reads a grastate.dat of size bytes, of which buf holds all or the
// first MaxText. It takes and skips what the provider takes and skips (galera
// galera/src/saved_state.cpp SavedState::SavedState): lines in any order, the
// last of equal ones; not a line that does not end.
func ParseState(file string, buf []byte, size int64) *StateFile {
	s := &StateFile{SavedState: DefaultState(), File: file, Size: size}
	text := string(buf[:min(len(buf), MaxText)])
	if size > MaxText {
		s.damage(parse.Trailing, MaxText, size-MaxText, "size", fmt.Sprintf("at most %d bytes", MaxText), fmt.Sprintf("%d bytes", size))
	}
	if d, ok := unprintable(file, text); ok {
		s.Damage = append(s.Damage, d)
	}
	for _, l := range lines(text) {
		if !l.ended {
			if strings.Trim(l.text, blanks) != "" {
				s.damage(parse.Truncated, l.offset, int64(len(l.text)), "line", "a line that ends with LF, others are not read", quote(l.text))
			}
			break
		}
		s.readLine(l)
	}
	parse.SortDamage(s.Damage)

	// Other damage can hide a line, so missing lines come after their possible causes.
	if size > 0 && !s.SafeField.Present && !s.CertIndexField.Present { // Galera 3.19 put the one in place of the other
		s.damage(parse.BadText, 0, 0, "safe_to_bootstrap", "a line safe_to_bootstrap:", "none")
	}
	if size > 0 && !s.SeqnoField.Present {
		s.damage(parse.BadText, 0, 0, "seqno", "a line seqno:", "none")
	}
	if size > 0 && !s.UUIDField.Present {
		s.damage(parse.BadText, 0, 0, "uuid", "a line uuid:", "none")
	}
	return s
}

func (s *StateFile) damage(kind parse.Kind, offset, n int64, field, want, got string) {
	s.Damage = append(s.Damage, parse.Damage{Span: parse.Span{File: s.File, Offset: offset, Length: n, Field: field}, Kind: kind, Want: want, Got: got})
}

func (s *StateFile) readLine(l line) {
	in := stream{offset: l.offset, rest: l.text}
	key := in.text()
	if !key.assigned || key.word[0] == '#' {
		return
	}
	f := newField(s.File, key, in.rest)
	switch key.word {
	case "version:":
		s.once(&s.VersionField, f)
		if r := in.text(); r.assigned {
			s.Version = r.word
		}
		if newerState(s.Version) {
			s.damage(parse.NewVersion, f.Offset, f.Length, f.Field, "at most "+StateVersion, quote(s.Version))
		}
	case "uuid:":
		s.once(&s.UUIDField, f)
		var r reading
		if s.UUID, r, _ = in.uuid(); !r.exact || r.word != f.Raw {
			s.misread(f, "a UUID", s.UUID.String())
		}
	case "seqno:":
		s.once(&s.SeqnoField, f)
		n, r := in.integer(math.MinInt64, math.MaxInt64)
		if r.assigned {
			s.Seqno = n
		}
		if !r.exact || s.Seqno < -1 || r.word != f.Raw {
			s.misread(f, "a seqno, or -1", fmt.Sprint(s.Seqno))
		}
	case "safe_to_bootstrap:":
		s.once(&s.SafeField, f)
		v, r := in.flag()
		if r.assigned {
			s.SafeToBootstrap = v
		}
		if !r.exact || r.word != f.Raw {
			s.misread(f, "0 or 1", fmt.Sprint(s.SafeToBootstrap))
		}
	case "cert_index:":
		s.once(&s.CertIndexField, f)
	}
}

// IsNewer reports whether the version is above StateVersion. The provider reads the other
// lines whatever it is (galera/src/saved_state.cpp SavedState::SavedState).
func (s *StateFile) IsNewer() bool { return slices.ContainsFunc(s.Damage, parse.Damage.IsNewer) }

// Faults returns the damage apart from a newer version.
func (s *StateFile) Faults() []parse.Damage {
	return slices.DeleteFunc(slices.Clone(s.Damage), parse.Damage.IsNewer)
}

// newerState reports whether a version of a state file is above StateVersion. What
// is no number with a point, as in a scanned text, says nothing.
func newerState(version string) bool {
	major, minor, pointed := strings.Cut(version, ".")
	a, errMajor := strconv.ParseUint(major, 10, 16)
	b, errMinor := strconv.ParseUint(minor, 10, 16)
	if !pointed || errMajor != nil || errMinor != nil {
		return false
	}
	return a > 2 || a == 2 && b > 1
}

// Unclear returns the first line of one of these keys whose value isn't written as
// the provider writes it, that is there twice, or that was cut; "" if there is
// none. The provider makes a number of "23B" too. That is how a directory starts,
// but it doesn't prove what was in a file that was typed, scanned or pasted.
func (s *StateFile) Unclear(keys ...string) string {
	written := map[string]string{"uuid": s.UUIDField.Raw, "seqno": s.SeqnoField.Raw, "safe_to_bootstrap": s.SafeField.Raw}
	for _, d := range s.Damage {
		if d.Length > 0 && slices.Contains(keys, d.Field) {
			value := []rune(written[d.Field])
			return d.Field + ": " + string(value[:min(len(value), maxQuote)])
		}
		if line, err := strconv.Unquote(d.Got); err == nil && d.Kind == parse.Truncated {
			if key, _, _ := strings.Cut(line, ":"); slices.Contains(keys, strings.TrimSpace(key)) {
				return line
			}
		}
	}
	return ""
}

// once keeps the last of equal keys.
func (s *StateFile) once(have *Field, f Field) {
	if have.Present {
		s.damage(parse.Mismatch, f.Offset, f.Length, f.Field, "one line of this key", "another one")
	}
	*have = f
}

// misread tells that the provider makes something else of a value than it
// says, or of one that says nothing.
func (s *StateFile) misread(f Field, want, believed string) {
	s.damage(parse.BadText, f.Offset, f.Length, f.Field, want, quote(f.Raw))
	s.Damage[len(s.Damage)-1].Note = "the provider continues with " + believed
}
