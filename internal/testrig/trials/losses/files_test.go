//go:build trials

package losses

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
)

// linkTree copies a tree as hard links. So a damage must replace a file, and never write into it.
func linkTree(src, dst string) error {
	times := map[string]time.Time{}
	err := filepath.WalkDir(src, func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(dst, strings.TrimPrefix(name, src))
		if !e.IsDir() {
			return os.Link(name, target)
		}

		info, err := e.Info()
		if err != nil {
			return err
		}
		times[target] = info.ModTime()
		return os.MkdirAll(target, 0o755)
	})

	for dir, modified := range times {
		if err == nil {
			err = os.Chtimes(dir, modified, modified)
		}
	}
	return err
}

// find returns the sorted relative paths of the regular files below dir that match.
func (t *trial) find(dir string, pattern *regexp.Regexp) (names []string) {
	require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() && pattern.MatchString(name) {
			names = append(names, name)
		}
		return err
	}))
	return names
}

// membersWith returns the directories at the top of the case that have such a file.
func (t *trial) membersWith(pattern *regexp.Regexp) (members []string) {
	for _, name := range t.find(t.dir, pattern) {
		if member, _, isBelow := strings.Cut(name, "/"); isBelow {
			members = append(members, member)
		}
	}
	return slices.Compact(members)
}

func (t *trial) read(elem ...string) []byte {
	data, err := os.ReadFile(filepath.Join(elem...))
	require.NoError(t, err)
	return data
}

// replace gives a file a new content, followed by zeros up to size.
func (t *trial) replace(name string, data []byte, size int) {
	t.remove(filepath.Dir(name), filepath.Base(name))
	require.NoError(t, os.WriteFile(name, data, 0o600))
	require.NoError(t, os.Truncate(name, int64(max(size, len(data)))))
}

func (t *trial) remove(dir string, names ...string) {
	for _, name := range names {
		require.NoError(t, os.RemoveAll(filepath.Join(dir, name)))
	}
}

func pick[T any](random *rand.Rand, items ...T) T { return items[random.IntN(len(items))] }

// drawMembers returns one, several or all members. Damage to all is the most frequent, because an intact member hides the others' loss.
func drawMembers[T any](random *rand.Rand, members []T) []T {
	drawn := slices.Clone(members)
	random.Shuffle(len(drawn), func(i, j int) { drawn[i], drawn[j] = drawn[j], drawn[i] })
	return drawn[:pick(random, 1, max(1, len(drawn)-1), len(drawn), len(drawn))]
}

// drawStory calls damage until one to three calls have found something to do.
func drawStory(random *rand.Rand, damage func() []string) (story []string) {
	const attempts = 30
	for wanted, i := pick(random, 1, 2, 2, 3), 0; wanted > 0 && i < attempts; i++ {
		if done := damage(); len(done) > 0 {
			story = append(story, done...)
			wanted--
		}
	}
	return story
}

// deleteFiles is remove as a damage: it returns a description, "" without names.
func (t *trial) deleteFiles(dir string, names []string) string {
	if len(names) == 0 {
		return ""
	}
	t.remove(dir, names...)
	if len(names) > 4 {
		return fmt.Sprintf("deleted %d files, %s to %s", len(names), names[0], names[len(names)-1])
	}
	return "deleted " + strings.Join(names, ", ")
}
