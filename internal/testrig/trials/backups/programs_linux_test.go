//go:build trials

package backups

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

var runsPrograms = flag.Bool("programs", false, "run Debian's backup programs on a test host, for 14 nights with each fault")

const nightsOfPrograms = 14

// A backupHost has a server and the backup programs.
type backupHost struct {
	*testhost.Host
	t *testing.T
}

// TestPrograms runs the real backup programs night by night, and the manual's check after each.
func TestPrograms(t *testing.T) {
	if !*runsPrograms {
		t.Skip("a long trial that runs only with -programs: see docs/dev/trials-backups.md")
	}
	t.Logf("seed %d", *seed)
	host := startBackupHost(t)

	for number, fault := range jobFaults {
		t.Run(fault.name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(*seed, uint64(number)))
			first := 3 + random.IntN(5)
			backupHost{host, t}.runNights(fault, first, first+2+random.IntN(3))
		})
	}
	t.Run("repositories", func(t *testing.T) { backupHost{host, t}.followRepositoryAdvice() })
}

func startBackupHost(t *testing.T) *testhost.Host {
	n := &testhost.Network{
		Dir: filepath.Join(testhost.WorkDir(), "backup-programs"), Prefix: "db", Files: programFiles,
		Root: testhost.SharedRoot("bookworm", "backup-programs", programPackages...),
	}
	t.Cleanup(func() { assert.NoError(t, n.Destroy()) })
	require.NoError(t, n.Create(t.Context(), 1))

	h := n.Host(1)
	require.NoError(t, testhost.Copy(t.Context(), build.Program(t), h.Path("/usr/bin/lastwrite")))
	require.NoError(t, h.Run(t.Context(), configurePrograms))
	return h
}

func (h backupHost) run(script string) string {
	output, err := h.Output(h.t.Context(), script)
	require.NoError(h.t, err)
	return output
}

func (h backupHost) query(statements string) { h.run("mariadb <<'EOF'\n" + statements + "\nEOF") }

// runNights applies a fault from the night first, and repairs it before the night repaired. The last night is the one that has just ended.
func (h backupHost) runNights(fault jobFault, first, repaired int) {
	h.query(programSchema)
	for _, p := range programs {
		h.run(fmt.Sprintf("mkdir -p %s; find %[1]s -mindepth 1 -delete", p.folder))
	}

	const untilCheck = 210 * time.Minute
	last := time.Now().Add(-untilCheck)
	wrong := map[string][]int{}
	for night := range nightsOfPrograms {
		isBad := night >= first && night < repaired
		state := jobFault{account: healthyAccount}
		if isBad {
			state = fault
		}
		h.query(state.account + dailyWrites)
		if night%4 == 3 {
			h.query(cleanup)
		}

		now := last.AddDate(0, 0, night+1-nightsOfPrograms)
		for _, p := range programs {
			log := h.runJob(p, state.before, night, now)
			args := cronLine(h.t, h.Path(p.folder))
			status, output := checkAt(now.Add(untilCheck), args)
			if summary, _, _ := strings.Cut(output, "\n"); isBad {
				h.t.Logf("%s, night %d: %s", p.name, night, summary)
			}
			if status != map[bool]int{true: 1}[isBad] {
				wrong[p.name] = append(wrong[p.name], night)
				h.t.Errorf("%s, night %d: status %d\n%s\nThe job: %s", p.name, night, status, output, tail(log))
				keep(h.t, h.Path(p.folder), fmt.Sprintf("%s-%s-%d", p.name, fault.name, night))
			}
		}
	}

	for _, p := range programs {
		assert.Empty(h.t, h.runCronLine(p.folder), "the mail about %s", p.name)
	}
	h.t.Logf("each program: %d bad and %d healthy nights; wrong: %v", repaired-first, nightsOfPrograms-(repaired-first), wrong)
}

// runJob runs a program with a shifted clock, and gives its new files that time. Its exit status is only logged: most hide a failure.
func (h backupHost) runJob(p program, before string, night int, now time.Time) (log string) {
	const script = `touch /run/job-start; sleep 0.02
		NIGHT=%d NO_FAKE_STAT=1 faketime @%d bash -s 2>&1 <<'EOF'
%s %s
EOF
		echo "status $?"
		find %s -newer /run/job-start -exec touch -h -d @%[2]d {} +`
	return h.run(fmt.Sprintf(script, night, now.Unix(), before, p.command, p.folder))
}

// runCronLine runs the manual's line on the host, with its user and cron's environment, and returns the mail. With --latest, failures heal.
func (h backupHost) runCronLine(folder string) string {
	manual, err := os.ReadFile("../../../../docs/verify-nightly.md")
	require.NoError(h.t, err)
	m := regexp.MustCompile(`(?m)^\d+ \d+ \* \* \* (\w+) +(.*) /backup (.*prometheus=(\S+).*)$`).FindStringSubmatch(string(manual))
	require.NotNil(h.t, m)

	require.NoError(h.t, h.WriteFiles(map[string]string{"/run/cron-line": "#!/bin/sh\n" + m[2] + " --latest " + folder + " " + m[3]}))
	mail := h.run(fmt.Sprintf("mkdir -p %s; runuser -u %s -- env -i PATH=/usr/bin:/bin /run/cron-line", filepath.Dir(m[4]), m[1]))
	assert.Contains(h.t, h.run("runuser -u nobody -- cat "+m[4]), "lastwrite_verify_ok", "the exporter has another user")
	return mail
}

// followRepositoryAdvice stores a dump with restic and borg, and runs the pipes that verify prints for them.
func (h backupHost) followRepositoryAdvice() {
	const environment = "set -eo pipefail; export RESTIC_PASSWORD=secret BORG_PASSPHRASE=secret; cd /srv; "
	h.run(environment + `mariadb-dump --all-databases > all.sql; restic -r restic init; restic -r restic backup /srv/all.sql
		borg init -e repokey borg; borg create borg::night all.sql`)

	for _, repository := range []string{"restic", "borg"} {
		_, output := lastwrite("verify", h.Path("/srv/"+repository))
		pipe := regexp.MustCompile(`(?s)out of it:\s(.*verify\s+-)`).FindStringSubmatch(output)
		require.NotNil(h.t, pipe, output)

		command := strings.NewReplacer("DIR", repository, "PATH", "/srv/all.sql", "ARCHIVE", "night").Replace(strings.Join(strings.Fields(pipe[1]), " "))
		assert.Regexp(h.t, "^OK: ", h.run(environment+command))
	}
}
