package cases

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"database/sql"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dlclark/regexp2/v2"
	"github.com/stretchr/testify/require"
	_ "modernc.org/sqlite"
)

// A check is an element of "checks" in truth.json. It has one of Report, Text and Plan.
type check struct {
	Say string
	expectation

	Report string

	Text   []string
	Lines  int
	Status *int
	Clock  bool // verify measures ages from today

	Plan  []string
	Loses *int
	After []check
	Files []fileCheck
	Rows  map[string]map[string]int // by node, and by DATABASE/TABLE
}

// UnmarshalJSON refuses unknown keys: a misspelled expectation would always hold.
func (c *check) UnmarshalJSON(data []byte) error {
	type plain check
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	return decoder.Decode((*plain)(c))
}

type fileCheck struct {
	File     string
	NumberAt *int `json:"number_at"`
	expectation
}

type expectation struct {
	Is         value
	OneOf      []value  `json:"one_of"`
	AtLeast    *float64 `json:"at_least"`
	AtMost     *float64 `json:"at_most"`
	Count      *int
	Has, Lacks string
}

// compare records each part of the expectation that a value of the result does not meet.
func (e expectation) compare(res *result, subject string, got value) {
	expect := func(holds bool, relation string, want any) {
		if !holds {
			res.expect(false, "%s\n  %s: %v\n  got: %.300s", subject, relation, want, got.text())
		}
	}

	expect(e.Is == "" || got.equals(e.Is), "is", e.Is)
	expect(e.OneOf == nil || slices.ContainsFunc(e.OneOf, got.equals), "one of", e.OneOf)
	if e.Count != nil {
		isCountable := !got.isSet() || strings.ContainsAny(string(got[:1]), "[{")
		expect(isCountable && len(got.items())+len(got.fields()) == *e.Count, "count", *e.Count)
	}

	number, err := strconv.ParseFloat(string(got), 64)
	if e.AtLeast != nil {
		expect(err == nil && number >= *e.AtLeast, "at least", *e.AtLeast)
	}
	if e.AtMost != nil {
		expect(err == nil && number <= *e.AtMost, "at most", *e.AtMost)
	}

	expect(e.Has == "" || res.matches(e.Has, got.text()), "has", e.Has)
	expect(e.Lacks == "" || !res.matches(e.Lacks, got.text()), "lacks", e.Lacks)
}

// matches uses Perl's syntax, because many checks need a lookahead: "never X, unless Y is said too".
func (res *result) matches(pattern, text string) (isFound bool) {
	re, err := regexp2.Compile("(?is)"+pattern, regexp2.OptionMaxBacktrackingStackSize(-1))
	if err == nil {
		isFound, err = re.MatchString(text)
	}
	res.expect(err == nil, "a usable pattern: %v", err)
	return isFound
}

func (r *caseRun) check(c check, report *result) {
	switch {
	case c.Report != "":
		c.compare(report, c.Say+" ("+c.Report+")", report.document().at(c.Report))
	case c.Text != nil:
		r.checkText(c)
	case c.Plan != nil:
		r.checkPlan(c)
	default:
		r.Errorf("the check %q has none of report, text and plan", c.Say)
	}
}

var whiteSpace = regexp.MustCompile(`[\s\p{Z}]+`)

// asOf lets verify judge a stored folder as of its newest file, unless the check is about its age.
func (c check) asOf() []string {
	isAboutAge := func(arg string) bool { return strings.HasPrefix(arg, "--max-") || strings.HasPrefix(arg, "--as-of") }
	if c.Text[0] != "verify" || c.Clock || slices.ContainsFunc(c.Text, isAboutAge) {
		return nil
	}
	return []string{"--as-of", "end"}
}

func (r *caseRun) checkText(c check) {
	res := r.run(slices.Concat(c.Text, c.asOf(), r.inputs)...)
	page := res.stdout

	// The whole page of an analysis includes the commands, which it leaves to --steps.
	if c.Text[0] == "analyze" && c.Lines == 0 && !slices.Contains(c.Text, "--steps") && !slices.Contains(c.Text, "-o") {
		page += "\n" + r.run(slices.Concat(c.Text, []string{"--steps"}, r.inputs)...).stdout
	}

	lines := strings.Split(strings.TrimSuffix(page, "\n"), "\n")
	lines = lines[:min(len(lines), cmp.Or(c.Lines, len(lines)))]

	c.compare(res, c.Say, quoted(whiteSpace.ReplaceAllString(strings.Join(lines, "\n"), " ")))
	if c.Status != nil {
		res.expect(res.status == *c.Status, "%s: status %d", c.Say, *c.Status)
	}
}

func (r *caseRun) checkPlan(c check) {
	planned := r.run(slices.Concat([]string{"plan"}, c.Plan, r.inputs, []string{"-o", "plan.json"})...)
	if !planned.expect(planned.status == 0, "%s: a plan", c.Say) {
		return
	}

	file := filepath.Join(planned.dir, "plan.json")
	if c.Loses != nil {
		lost := r.lostEntries(file)
		planned.expect(lost == *c.Loses, "%s: the plan loses %d entries, not %d", c.Say, *c.Loses, lost)
	}
	if c.After != nil || c.Files != nil || c.Rows != nil {
		r.checkRepair(c, file)
	}
}

func (r *caseRun) lostEntries(planFile string) (lost int) {
	var file struct {
		Plan struct{ Loses []struct{ Entries int } }
	}
	data, err := os.ReadFile(planFile)
	require.NoError(r, errors.Join(err, json.Unmarshal(data, &file)))
	for _, loss := range file.Plan.Loses {
		lost += loss.Entries
	}
	return lost
}

func (r *caseRun) checkRepair(c check, planFile string) {
	repaired := r.run(slices.Concat([]string{"repair", planFile}, r.inputs, []string{"--out", "out"})...)
	if !repaired.expect(repaired.status == 0, "%s: repaired copies", c.Say) {
		return
	}

	out := filepath.Join(repaired.dir, "out")
	for _, f := range c.Files {
		f.compare(repaired, c.Say+" ("+f.File+")", f.content(r.readMatching(out, f.File)))
	}

	if c.After != nil {
		report := r.analyze(r.namedEntries(out, os.DirEntry.IsDir))
		for _, after := range c.After {
			after.Say = c.Say + ", after the repair"
			r.check(after, report)
		}
	}

	for node, tables := range c.Rows {
		extracted := r.run("extract", filepath.Join(out, node), "--out", "out")
		for name, want := range tables {
			database, table, _ := strings.Cut(name, "/")
			got, err := r.countRows(filepath.Join(extracted.dir, "out", database), table)
			extracted.expect(err == nil && got == want, "%s: %d rows in %s, not %d (error: %v)", c.Say, want, name, got, err)
		}
	}
}

func (r *caseRun) countRows(file, table string) (count int, err error) {
	db, err := sql.Open("sqlite", "file:"+file+"?mode=ro&immutable=1")
	if err != nil {
		return 0, err
	}
	defer db.Close()
	err = db.QueryRowContext(r.Context(), fmt.Sprintf("SELECT count(*) FROM %q", table)).Scan(&count)
	return count, err
}

// content returns the text of the files, or the largest of their numbers.
func (f fileCheck) content(files [][]byte) value {
	switch {
	case len(files) == 0:
		return ""
	case f.NumberAt == nil:
		return quoted(string(bytes.Join(files, []byte("\n"))))
	}

	var largest uint64
	for _, data := range files {
		if len(data) >= *f.NumberAt+8 {
			largest = max(largest, binary.LittleEndian.Uint64(data[*f.NumberAt:]))
		}
	}
	return value(strconv.FormatUint(largest, 10))
}

// readMatching reads the files that GLOB or DIRECTORY/**/GLOB names. With //GLOB after it, it reads those members of them.
func (r *caseRun) readMatching(dir, pattern string) (contents [][]byte) {
	pattern, member, isArchive := strings.Cut(pattern, "//")
	prefix, base, isDeep := strings.Cut(pattern, "**/")

	require.NoError(r, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		isWanted := r.globMatches(pattern, name) || isDeep && strings.HasPrefix(name, prefix) && r.globMatches(base, path.Base(name))
		if err != nil || e.IsDir() || !isWanted {
			return err
		}

		data, err := os.ReadFile(filepath.Join(dir, name))
		if isArchive {
			contents = append(contents, r.readMembers(data, member)...)
		} else {
			contents = append(contents, data)
		}
		return err
	}))
	return contents
}

func (r *caseRun) readMembers(tarball []byte, pattern string) (contents [][]byte) {
	unzipped, err := gzip.NewReader(bytes.NewReader(tarball))
	require.NoError(r, err)

	for archive := tar.NewReader(unzipped); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return contents
		}
		require.NoError(r, err)

		if header.Typeflag == tar.TypeReg && r.globMatches(pattern, path.Base(header.Name)) {
			data, err := io.ReadAll(archive)
			require.NoError(r, err)
			contents = append(contents, data)
		}
	}
}

func (r *caseRun) globMatches(pattern, name string) bool {
	matches, err := path.Match(pattern, name)
	require.NoError(r, err)
	return matches
}
