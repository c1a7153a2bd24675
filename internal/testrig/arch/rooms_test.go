package arch_test

import (
	"fmt"
	"go/token"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// rooms are the parts of a family's package, the lowest first. The name of a
// file begins with its room, and a room names nothing of those after it: what
// one directory is does not depend on the cluster, and a check not on a plan.
var rooms = []string{
	"raftdir", // the log of raft as it lies on the disk
	"loader",  // how the library opens it, step by step
	"node",    // one directory
	"cluster", // several nodes, compared and ranked
	"check",   // one fault each: detection, text and effects
	"checks",  // the ordered lists of checks
	"plan",
	door,
}

// door is the last room: what other packages see of a family. It may name
// everything, and no room names it.
const door = "the door"

// doorWords are the first words in the names of the files that are at the door.
var doorWords = []string{"system", "judge", "difference", "excerpt"}

// housed are the families whose files are in rooms.
var housed = []string{"galera", "cowsql", "wesql", "manticore"}

// roomOf returns the room that a file belongs to, "" if it has none.
func roomOf(file string) string {
	room, _, _ := strings.Cut(strings.TrimSuffix(path.Base(file), ".go"), "_")
	if slices.Contains(doorWords, room) {
		return door
	}
	if room == door || !slices.Contains(rooms, room) {
		return ""
	}
	return room
}

// trespass says why a file must not name what another one declares, "" if it
// may, or if the file has no room yet.
func trespass(file, declaredIn string) string {
	from, to := roomOf(file), roomOf(declaredIn)
	if from == "" || slices.Index(rooms, to) <= slices.Index(rooms, from) {
		return ""
	}
	return fmt.Sprintf("%s knows nothing of %s", from, to)
}

// TestRooms looks at every name in the families that are housed: functions,
// methods, types, fields, constants and variables.
func TestRooms(t *testing.T) {
	for _, name := range housed {
		family := packagesIn(t, "analyze/"+name)[0]
		for _, err := range family.Errors {
			t.Error(err)
		}
		for _, name := range family.GoFiles {
			if roomOf(filepath.ToSlash(name)) == "" {
				t.Errorf("analyze/%s/%s: in which room is this? The name of a file begins with one of %s", family.Name, filepath.Base(name), strings.Join(rooms[:len(rooms)-1], ", "))
			}
		}
		for _, problem := range trespasses(family) {
			t.Error(problem)
		}
	}
}

// trespasses returns, in order, the names that a room of a family must not know.
func trespasses(family *packages.Package) []string {
	at := func(pos token.Pos) token.Position {
		p := family.Fset.Position(pos)
		p.Filename = path.Join("analyze", family.Name, filepath.Base(p.Filename))
		return p
	}
	var out []string
	for name, object := range family.TypesInfo.Uses {
		if object.Pkg() != family.Types {
			continue
		}
		used, declared := at(name.Pos()), at(object.Pos())
		if why := trespass(used.Filename, declared.Filename); why != "" {
			out = append(out, fmt.Sprintf("%s names %s, which %s declares: %s", used, name.Name, path.Base(declared.Filename), why))
		}
	}
	slices.Sort(out)
	return out
}

// TestFindingsComeFromChecks: reading, comparing and ranking know no finding by its ID.
func TestFindingsComeFromChecks(t *testing.T) {
	id := regexp.MustCompile(`"LW[A-Z][0-9]{3}"`)
	for _, f := range files(t) {
		allowed := slices.Contains([]string{"check", "plan"}, roomOf(f.name)) || strings.HasPrefix(path.Base(f.name), "excerpt")
		if f.isTest() || allowed || family(f.dir()) == "" {
			continue
		}
		if found := id.FindString(read(t, f.name)); found != "" {
			t.Errorf("%s names %s: report it from a check_*.go file, and read its effects here", f.name, found)
		}
	}
}

func TestTrespass(t *testing.T) {
	for _, tt := range []struct {
		file, declaredIn, why string
	}{
		{"node_start.go", "node_model.go", ""},
		{"node_start.go", "cluster_judge.go", "node knows nothing of cluster"},
		{"node_start.go", "plan.go", "node knows nothing of plan"},
		{"cluster_judge.go", "node_start.go", ""},
		{"cluster_judge.go", "check_undo.go", "cluster knows nothing of check"},
		{"check_undo.go", "plan_ways.go", "check knows nothing of plan"},
		{"plan_ways.go", "check_undo.go", ""},
		{"plan_ways.go", "system.go", "plan knows nothing of the door"},
		{"system.go", "plan_ways.go", ""},
	} {
		if why := trespass(tt.file, tt.declaredIn); why != tt.why {
			t.Errorf("%s names a thing of %s: %q instead of %q", tt.file, tt.declaredIn, why, tt.why)
		}
	}
	if room := roomOf("analyze/galera/obstacles.go"); room != "" {
		t.Errorf("obstacles.go is in %s", room)
	}
}
