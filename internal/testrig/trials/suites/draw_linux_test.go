//go:build trials

package suites

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A suite contributes weight tests to each batch.
type suite struct {
	name   string
	weight int
}

// The engine suites were not written for Galera, and run on a cluster of one node.
var (
	engineSuites = []suite{
		{"innodb", 16}, {"innodb_zip", 2}, {"innodb_fts", 4}, {"innodb_gis", 2}, {"encryption", 3},
		{"parts", 4}, {"versioning", 3}, {"maria", 3}, {"mariabackup", 2},
	}
	clusterSuites = []suite{{"galera", 28}, {"galera_sr", 9}, {"galera_3nodes", 2}}
)

var (
	// unsuitable matches tests that need a debug build, another system or much time, or that kill processes by name.
	unsuitable   = regexp.MustCompile(`have_debug|have_dbug|big_test|/windows\.inc|pkill|killall|garbd`)
	ipv4Address  = regexp.MustCompile(`\b\d{1,3}(\.\d{1,3}){3}\b`)
	disabledTest = regexp.MustCompile(`(?m)^([\w#,-]+)\s*:`)
)

// A deck holds the tests that have not been drawn yet, by suite.
type deck map[string][]string

func shuffleTests(random *rand.Rand) deck {
	tests := deck{}
	for _, s := range slices.Concat(engineSuites, clusterSuites) {
		dir := filepath.Join(*suiteDir, "suite", s.name)
		disabled := map[string]bool{}
		for _, match := range disabledTest.FindAllStringSubmatch(readText(dir+"/disabled.def"), -1) {
			disabled[match[1]] = true
		}
		var names []string
		for _, file := range slices.Concat(glob(dir+"/*.test"), glob(dir+"/t/*.test")) {
			stem := strings.TrimSuffix(file, ".test")
			options := readText(stem+".cnf") + readText(stem+".opt") + readText(stem+"-master.opt")
			isDrawn := random.Float64() < *ownOptions || options == ""
			if isDrawn && !disabled[filepath.Base(stem)] && isSuitable(readText(file)+options) {
				names = append(names, s.name+"."+filepath.Base(stem))
			}
		}
		random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		tests[s.name] = names
	}
	return tests
}

func isSuitable(text string) bool {
	isRemote := func(address string) bool { return !strings.HasPrefix(address, "127.") }
	return !unsuitable.MatchString(text) && !slices.ContainsFunc(ipv4Address.FindAllString(text, -1), isRemote)
}

// draw removes the next batch from the deck.
func (d deck) draw(suites []suite) (batch []string) {
	for _, s := range suites {
		n := min(s.weight, len(d[s.name]))
		batch, d[s.name] = append(batch, d[s.name][:n]...), d[s.name][n:]
	}
	return batch
}

// readText returns "" for a file that does not exist, or whose process has ended.
func readText(name string) string {
	text, _ := os.ReadFile(name)
	return string(text)
}

func fileSize(name string) int64 {
	info, err := os.Stat(name)
	if err != nil {
		return 0
	}
	return info.Size()
}

func glob(pattern string) []string {
	names, _ := filepath.Glob(pattern) // no pattern is malformed
	return names
}
