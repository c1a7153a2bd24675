package paste_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/text/paste"
)

// large are the kinds of lines that texts of gigabytes consist of.
var large = map[string]func(i int) string{
	"refused logins": func(i int) string {
		return fmt.Sprintf("2026-11-22 %2d:%02d:%02d %d [Warning] Access denied for user 'app%d'@'10.0.%d.%d' (using password: YES)\n", i/3600%24, i/60%60, i%60, i, i%50, i%7, i%250)
	},
	"another program": func(i int) string {
		return fmt.Sprintf("10.0.%d.%d - - [22/Nov/2026:%02d:%02d:%02d +0000] \"GET /cart/%d HTTP/1.1\" 200 %d \"-\" \"Mozilla/5.0 (X11; Linux x86_64)\"\n", i%7, i%250, i/3600%24, i/60%60, i%60, i, i%4000)
	},
	"Galera": func(i int) string {
		return fmt.Sprintf("2026-11-22 %2d:%02d:%02d 0 [Note] WSREP: Member 1.0 (node%d) synced with group.\n", i/3600%24, i/60%60, i%60, i%3)
	},
	"ls -l": func(i int) string {
		return fmt.Sprintf("-rw-rw---- 1 mysql mysql %8d Nov 21 23:%02d order_%05d.ibd\n", i%9999*16384, i%60, i%1000)
	},
	"find": func(i int) string { return fmt.Sprintf("/var/lib/mysql/shop%d/order_%05d.ibd\n", i/1000%50, i%1000) },
}

func text(line func(int) string, size int) []byte {
	var b bytes.Buffer
	for i := 0; b.Len() < size; i++ {
		b.WriteString(line(i))
	}
	return b.Bytes()
}

func BenchmarkRead(b *testing.B) {
	for name, line := range large {
		b.Run(name, func(b *testing.B) {
			content := text(line, 12<<20)
			b.SetBytes(int64(len(content)))
			for b.Loop() {
				_, err := paste.Read(bytes.NewReader(content))
				require.NoError(b, err)
			}
		})
	}
}

// TestWorkGrowsWithTheText: ten times the text is ten times the work, counted in what is
// allocated, which does not depend on the machine.
func TestWorkGrowsWithTheText(t *testing.T) {
	fixtures.FullTier(t)
	const size = 200 << 10
	for _, name := range []string{"another program", "ls -l", "find"} {
		work := func(content []byte) float64 {
			return testing.AllocsPerRun(1, func() {
				_, err := paste.Read(bytes.NewReader(content))
				require.NoError(t, err)
			})
		}
		one, ten := work(text(large[name], size)), work(text(large[name], 10*size))
		require.Less(t, ten, 15*one, name)
	}
}

// TestLongLog: what is kept of a log does not grow with it, and has the lines that tell
// something, wherever they are.
func TestLongLog(t *testing.T) {
	position := func(seqno int) string {
		return fmt.Sprintf("2026-11-23 10:00:00 0 [Note] WSREP: Recovered position: 63162fcd-e604-11f1-b617-1e0bf65a9bc5:%d\n", seqno)
	}
	logins := string(text(large["refused logins"], 10<<20))
	long := position(7) + logins + position(99) + logins + position(238)
	nodes, err := paste.Read(strings.NewReader(long))
	require.NoError(t, err)
	require.Len(t, nodes, 1)
	require.Less(t, len(nodes[0].Log), 9<<20)
	log := string(nodes[0].Log)
	require.True(t, strings.HasPrefix(log, position(7)))
	require.Contains(t, log, position(99))
	require.True(t, strings.HasSuffix(log, position(238)))
}

// A large log is condensed whatever precedes its first message, and ends at the heading of the next node.
func TestLargeLogAfterOtherLines(t *testing.T) {
	const position = "2026-11-23 10:00:00 0 [Note] WSREP: Recovered position: 63162fcd-e604-11f1-b617-1e0bf65a9bc5:"
	log := position + "7\n" + string(text(large["refused logins"], 5<<20))
	for _, first := range []string{"\n", "ssword: YES)\n", "View:\n  status: primary\n", "-- Logs begin at Mon 2026-11-23 10:00:00 UTC. --\n"} {
		nodes, err := paste.Read(strings.NewReader(first + log))
		require.NoError(t, err)
		require.Len(t, nodes, 1, first)
		require.Less(t, len(nodes[0].Log), 1<<20, first)
		require.True(t, bytes.Contains(nodes[0].Log, []byte(position+"7")), first)
	}
	for _, heading := range []string{"root@%s:~# cat error.log\n", "==> %s/error.log <==\n", "### %s\n"} {
		nodes, err := paste.Read(strings.NewReader(fmt.Sprintf(heading, "db1") + log + fmt.Sprintf(heading, "db2") + position + "8\n" + log))
		require.NoError(t, err)
		require.Len(t, nodes, 2, heading)
		for i, node := range nodes {
			require.Equal(t, fmt.Sprint("db", i+1), node.Name)
			require.Less(t, len(node.Log), 1<<20, heading)
			require.Equal(t, i == 1, bytes.Contains(node.Log, []byte(position+"8")), heading)
		}
	}
}
