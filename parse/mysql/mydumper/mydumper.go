// Package mydumper reads the directory that mydumper writes: a file for each definition and for each chunk of rows, and
// "metadata", which is named "metadata.partial" until the run ends (measured with 0.10; later releases put "# " before its times).
// It writes the end time after errors too (mydumper/mydumper src/mydumper/mydumper_start_dump.c).
package mydumper

import (
	"bufio"
	"bytes"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

var (
	// The section of a table, and the rows that were written (print_dbt_on_metadata_gstring). The names are those of its files.
	tableSection = regexp.MustCompile("^\\[[`\"](.+)[`\"]\\.[`\"](.+)[`\"]\\]$")
	rowCount     = regexp.MustCompile(`^[Rr]ows ?= ?(\d{1,18})$`)
	// sqlFile has the database, the table, the kind of definition and the numbers of the chunk.
	sqlFile = regexp.MustCompile(`^([^.]+?)(?:\.(.+?))?(-schema(?:-[a-z]+)?)?((?:\.\d+)*)\.sql(?:\.gz|\.zst)?$`)
)

// maxLine is more than any set of GTIDs needs.
const maxLine = 16 << 20

// Recognize reports whether a listing is of a run of mydumper, finished or not.
func Recognize(fsys fs.FS, dir string, entries []fs.DirEntry) bool {
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		if e.Name() != "metadata" || !e.Type().IsRegular() {
			return e.Name() == "metadata.partial" || strings.Contains(e.Name(), "-schema-create.sql")
		}
		f, err := fsys.Open(path.Join(dir, e.Name()))
		if err != nil {
			return false
		}
		defer f.Close()
		head, _ := io.ReadAll(io.LimitReader(f, 64)) // the part before an error is enough
		return sqldump.MydumperForm.Header.Match(head)
	})
}

// A Dump is what the metadata and the names of the files say.
type Dump struct {
	Finished  wallclock.Time // without a zone; zero if the run did not finish
	Position  Position
	Databases []string                    // sorted
	Files     []File                      // with SQL
	Rows      map[sqldump.TableName]int64 // as the metadata states them; older releases state none
}

// A File has a definition or rows.
type File struct {
	Name     string
	Database string
	Table    string
	DataFile string // the .dat file of the same chunk, for LOAD DATA; "" if there is none
	IsTable  bool   // it has the definition of one
	HasRows  bool
	IsOrphan bool // it has rows, and the definition of their table is missing
}

// Read describes a directory.
func Read(fsys fs.FS, dir string) (*Dump, error) {
	entries, err := fs.ReadDir(fsys, dir)
	if err != nil {
		return nil, err
	}
	d := &Dump{Rows: map[sqldump.TableName]int64{}}
	var names [][]string
	definitions := map[[3]string]bool{}
	dataFiles := map[string]string{}
	for _, e := range entries {
		if m := sqlFile.FindStringSubmatch(e.Name()); m != nil {
			names = append(names, m)
			definitions[[3]string(m[1:4])] = true
		} else if e.Name() == "metadata" {
			if err := d.readMetadata(fsys, path.Join(dir, e.Name())); err != nil {
				return nil, err
			}
		} else if at := strings.LastIndex(e.Name(), ".dat"); at > 0 {
			dataFiles[e.Name()[:at]] = e.Name()
		}
	}
	for _, m := range names {
		// The name of a table can end like the number of a chunk.
		for numbers := m[4]; numbers != ""; numbers = numbers[:strings.LastIndex(numbers, ".")] {
			if definitions[[3]string{m[1], m[2] + numbers, "-schema"}] {
				m[2] += numbers
				break
			}
		}

		has := func(kind string) bool { return definitions[[3]string{m[1], m[2], kind}] }
		f := File{Name: m[0], Database: m[1], Table: m[2], IsTable: m[3] == "-schema" && !has("-schema-view"), HasRows: m[2] != "" && m[3] == ""}
		f.DataFile = dataFiles[f.Name[:strings.LastIndex(f.Name, ".sql")]]
		f.IsOrphan = f.HasRows && !has("-schema") && !has("-schema-sequence")
		d.Files = append(d.Files, f)
		d.Databases = append(d.Databases, f.Database)
	}
	slices.Sort(d.Databases)
	d.Databases = slices.Compact(d.Databases)
	return d, nil
}

// Uncreated returns the databases that have files, but none that creates them. Releases before 0.9 write that for none.
func (d *Dump) Uncreated() []string {
	uncreated := slices.Clone(d.Databases)
	for _, f := range d.Files {
		if strings.Contains(f.Name, "-schema-create.sql") {
			uncreated = slices.DeleteFunc(uncreated, func(name string) bool { return name == f.Database })
		}
	}
	if len(uncreated) == len(d.Databases) {
		return nil
	}
	return slices.DeleteFunc(uncreated, sqldump.IsSystemDatabase)
}

func (d *Dump) readMetadata(fsys fs.FS, name string) error {
	f, err := fsys.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	var table sqldump.TableName
	var position positionReader
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		line := lines.Text()
		position.add(line)
		if times := sqldump.MydumperForm.Endings[0].Times(lines.Bytes()); times != nil {
			d.Finished = times[0]
		} else if m := tableSection.FindStringSubmatch(line); m != nil {
			table = sqldump.TableName{Database: m[1], Table: m[2]}
		} else if strings.HasPrefix(line, "[") {
			table = sqldump.TableName{}
		} else if m := rowCount.FindStringSubmatch(line); m != nil && table.Table != "" {
			d.Rows[table], _ = strconv.ParseInt(m[1], 10, 64) // at most 18 digits
		}
	}

	d.Position = position.result()
	return lines.Err()
}

// ReadDefinitions reads a file without rows, and reports whether its last statement is complete.
func ReadDefinitions(r io.Reader) (_ sqldump.Catalog, _ sqldump.Columns, isWhole bool, err error) {
	var end tail
	summary, columns, err := sqldump.ReadColumns(io.TeeReader(r, &end))
	return summary.Catalog, columns, bytes.HasSuffix(bytes.TrimSpace(end), []byte(";")), err
}

// A tail keeps the last bytes that were written.
type tail []byte

func (t *tail) Write(p []byte) (int, error) {
	const size = 1024
	joined := append(*t, p[max(len(p)-size, 0):]...)
	*t = joined[max(len(joined)-size, 0):]
	return len(p), nil
}
