package dump

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// viewsDir follows the directories of the databases in alphabetical order. No database has a directory with a hyphen.
const viewsDir = "zz-views"

// A Series joins the jobs of several databases. It holds their views back, because a server refuses a view whose tables or functions are missing.
type Series struct {
	isSplit   bool // each database has its own files
	databases map[string]bool
	sandbox   string
	leftOut   string // see firstLeftOut

	zoneChecks []string // of the first plan that uses the time zone of the source's system

	definers ddl.Definers
	views    []object
	missing  string // of the first job that is incomplete
}

// NewSeries returns one for a single stream, or else for a directory of each database.
func NewSeries(isSplit bool) *Series {
	return &Series{isSplit: isSplit, databases: map[string]bool{}}
}

// Add announces a database, before any is written. The plan is nil unless its tables are staged. For acceptsLosses, see Staged.
func (s *Series) Add(database string, source *Source, plan *pointintime.Plan, acceptsLosses bool) {
	s.databases[ddl.NewName(database, "").Database] = true
	s.sandbox = cmp.Or(s.sandbox, source.sandbox)

	entries, objects := source.Tables, source.objects
	if plan != nil {
		entries, objects = nil, objectsAtPoint(plan)
	}
	if plan != nil && s.zoneChecks == nil && plan.UsesSystemZone() {
		s.zoneChecks = plan.Origin.ZoneChecks()
	}
	if plan != nil && acceptsLosses {
		objects = withoutSkipped(objects)
	}
	s.leftOut = cmp.Or(s.leftOut, firstLeftOut(entries, objects))
	s.definers.Merge(source.definersOf(objects))
}

// hold takes the views of one job, and returns the objects that the job writes itself.
func (s *Series) hold(objects []object) []object {
	// A directory keeps its views if it can be loaded by itself.
	if s == nil || s.isSplit && !slices.ContainsFunc(objects, s.isViewOfOtherDatabase) {
		return objects
	}

	s.views = append(s.views, lists.Where(objects, object.isView)...)
	return lists.Where(objects, func(o object) bool { return !o.isView() })
}

func (s *Series) isViewOfOtherDatabase(o object) bool {
	if !o.isView() {
		return false
	}

	own, mentions := o.uses()
	return slices.ContainsFunc(mentions, func(n ddl.Name) bool { return n.Database != own.Database && s.databases[n.Database] })
}

func (s *Series) isStream() bool { return s != nil && !s.isSplit }

// WriteStream surrounds the SQL that writeJobs writes to the given output. The end of one database does not pass for the end of all.
func (s *Series) WriteStream(w io.Writer, writeJobs func(io.Writer) error) error {
	out := newOutput(w, SQL, sqlout.MySQL)

	// The job of such a database would stop only after others are loaded.
	if s.leftOut != "" {
		out.sql("%s%s", s.sandbox, refusalOfLeftOut(sqlout.MySQL, s.leftOut))
	}
	if s.zoneChecks != nil {
		out.sql("%s%s%s;\n", s.sandbox, tabledef.Session, strings.Join(s.zoneChecks, ";\n"))
	}

	if len(s.definers.Needed()) > 0 {
		out.sql("%s%s", s.sandbox, tabledef.Session)
		out.requireDefiners(s.definers)
	}

	if err := writeJobs(out.script); err != nil {
		_ = out.script.Abort("the dump is incomplete") // a failed write leaves the output failing too
		return err
	}
	return s.finish(out)
}

// WriteViews follows the directories of the databases in dir. It returns the file of the views that were held back, "" if there are none.
func (s *Series) WriteViews(dir string) (name string, err error) {
	if len(s.views) == 0 {
		return "", nil
	}
	if err := os.Mkdir(filepath.Join(dir, viewsDir), 0o700); err != nil {
		return "", err
	}

	name = filepath.Join(viewsDir, "views.sql")
	f, err := os.OpenFile(filepath.Join(dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", err
	}
	out := newOutput(f, SQL, sqlout.MySQL)
	out.sql("%s%s", s.sandbox, tabledef.Session)
	out.requireDefiners(s.definers)
	return name, cmp.Or(s.finish(out), f.Sync(), f.Close())
}

func (s *Series) finish(out *output) error {
	out.objects(ddl.InOrderOfUse(s.views, object.uses))
	out.conclude(s.missing)
	return out.finish()
}
