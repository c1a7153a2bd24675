package hostfacts

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// unitSettings are the properties that a bundle keeps. Environment and the Exec lines can hold secrets.
var unitSettings = []string{
	"User", "TimeoutStartUSec", "MemoryMax", "LimitNOFILE", "LimitAS", "LimitFSIZE", "ProtectHome", "ProtectSystem", "PrivateNetwork",
	"ReadOnlyPaths", "InaccessiblePaths", "DropInPaths", "RestrictAddressFamilies",
}

// selectInstance replaces the units of the package by an instance, such as mariadb@a, that has the directory.
func (r *reader) selectInstance() {
	if r.protocol != galeraSQL {
		return
	}
	if unit := r.resolveStart("").Instance; unit != "" {
		r.units = []string{unit + ".service"}
	}
}

// resolveStart takes the environment of systemd itself.
func (r *reader) resolveStart(inherited string) serverstart.Start {
	return serverstart.Resolve(r.Root, serverstart.Search{Data: strings.TrimPrefix(r.Dir, "/"), Environment: inherited})
}

// readUnit records the most active of the product's units, and returns its main process.
func (r *reader) readUnit(ctx context.Context) (mainPID int) {
	if len(r.units) == 0 {
		return 0
	}
	properties := "--property=Id,LoadState,ActiveState,SubState,Result,NRestarts,MainPID,ExecStart,ExecStartPre,UnitFileState," + strings.Join(unitSettings, ",")
	out, err := r.showUnits(ctx, properties)
	if r.failed("state of the unit", err) {
		return 0
	}
	activity := []string{nodestate.Inactive, nodestate.UnitFailed, nodestate.Deactivating, nodestate.Activating, "reloading", nodestate.Active}
	var unit map[string]string
	runsScript := false
	for block := range strings.SplitSeq(string(out), "\n\n") {
		values := parsePairs(block, "=")
		if values["LoadState"] != "not-found" && slices.Index(activity, values["ActiveState"]) > slices.Index(activity, unit["ActiveState"]) {
			unit = values
			runsScript = r.runsRecoveryScript(block)
		}
	}
	if unit == nil {
		r.failed("state of the unit", errors.New("systemd has no "+r.units[0]))
		return 0
	}
	m := &nodestate.Manager{
		Kind: nodestate.Systemd, Name: unit["Id"], State: unit["ActiveState"], SubState: strings.TrimSuffix(unit["SubState"], "-queued"),
		Result: unit["Result"], Settings: map[string]string{}, RunsRecoveryScript: runsScript,
	}
	m.IsDisabled = unit["UnitFileState"] == "disabled" && r.protocol == galeraSQL // other servers are started by their sockets
	m.Restarts, _ = strconv.Atoi(unit["NRestarts"])                               // old releases do not count them
	for _, name := range unitSettings {
		if unit[name] != "" {
			m.Settings[name] = unit[name]
		}
	}
	r.facts.Manager = m
	mainPID, _ = strconv.Atoi(unit["MainPID"]) // 0 is none
	return mainPID
}

// readCommand resolves the server's command with the variables of systemctl set-environment, which no file has. Call it after readUnit.
func (r *reader) readCommand(ctx context.Context) {
	if r.protocol != galeraSQL || r.facts.Manager == nil {
		return
	}
	inherited, _ := r.Run(ctx, "systemctl", "show-environment") // the files still count

	used, _ := r.resolveStart(string(inherited)).DataDir()
	configured, _ := r.resolveStart("").DataDir()
	if target := "/" + serverstart.FollowLinks(r.Root, used); used != configured && len(r.PIDs) == 0 {
		r.facts.Storage.ServerPath = prose.If(target != r.facts.Storage.Path, "%s", target)
	}
}

// passedPosition matches the two forms in which MariaDB's unit hands the output of galera_recovery to the server (support-files/mariadb.service.in).
var passedPosition = regexp.MustCompile(`(?m)^ExecStart=.*(\$_WSREP_START_POSITION|galera_recovery.* \$VAR)\b`)

// runsRecoveryScript reads the effective properties of a unit. It skips the recovery silently if the script is not installed.
func (r *reader) runsRecoveryScript(properties string) bool {
	const script = "usr/bin/galera_recovery"
	_, err := fs.Stat(r.Root, script)
	return err == nil && strings.Contains(properties, script) && passedPosition.MatchString(properties)
}

// showUnits returns a block of properties for each unit. If one is unknown, systemd 219 prints only the first unit, and fails.
func (r *reader) showUnits(ctx context.Context, properties string) ([]byte, error) {
	show := []string{"systemctl", "show", properties, "--"}
	out, err := r.Run(ctx, slices.Concat(show, r.units)...)
	if err == nil || len(out) == 0 {
		return out, err
	}
	var all []byte
	for _, unit := range r.units {
		out, _ := r.Run(ctx, slices.Concat(show, []string{unit})...) // it fails in the same way
		all = append(append(all, out...), '\n')
	}
	return all, nil
}

func parsePairs(text, separator string) map[string]string {
	values := map[string]string{}
	for line := range strings.Lines(text) {
		if name, value, ok := strings.Cut(line, separator); ok {
			values[name] = strings.TrimSpace(value)
		}
	}
	return values
}

// readHolds finds the drop-ins of recover.sh, and masks, on the server's unit and its socket. Call it after readUnit.
func (r *reader) readHolds() {
	units := r.units
	if m := r.facts.Manager; m != nil { // the unit of a package that was replaced may stay masked
		units = []string{m.Name, strings.TrimSuffix(m.Name, ".service") + ".socket"}
	}
	for i, unit := range units {
		r.addHold(unit, path.Join("etc/systemd/system", unit+".d/zz-lastwrite-hold.conf"), false)
		if i > 0 && len(r.facts.Holds) == 0 { // a masked socket alone is the operator's choice
			continue
		}
		for _, file := range []string{"etc/systemd/system/" + unit, "run/systemd/system/" + unit} {
			if target, err := fs.ReadLink(r.Root, file); err == nil && target == "/dev/null" {
				r.addHold(unit, file, true)
			}
		}
	}
}

func (r *reader) addHold(unit, file string, isMask bool) {
	if info, err := fs.Lstat(r.Root, file); err == nil {
		r.facts.Holds = append(r.facts.Holds, nodestate.Hold{Unit: unit, File: "/" + file, Mask: isMask, Since: info.ModTime().Format(time.DateTime)})
	}
}

func (r *reader) readJournal(ctx context.Context) []byte {
	if len(r.units) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, journalWait)
	defer cancel()
	text, err := r.unitJournal(ctx, r.units, stateLines)
	if err == nil && len(text) == 0 {
		err = errors.New("it has no lines of the unit that this user may read")
	}
	r.failed("journal", err)
	return text
}

var (
	oomKill = regexp.MustCompile(`(?:(?:Memory cgroup o|O)ut of memory: )?Killed process \d+ \(([^)]+)\)`)
	denial  = regexp.MustCompile(`(?:apparmor="DENIED"|avc: +denied).* comm="([^"]+)".*`)
)

// readKernelLog keeps the last OOM kills and denials that name the server's program.
func (r *reader) readKernelLog(ctx context.Context) {
	const kept = 8
	ctx, cancel := context.WithTimeout(ctx, auditWait) // an audit log can be huge
	defer cancel()
	text, err := r.journalctl(ctx, "--lines=3000", "_TRANSPORT=kernel", "_TRANSPORT=audit")
	r.failed("kernel log", err)
	var events []nodestate.KernelEvent
	for line := range strings.Lines(string(text)) {
		if !slices.ContainsFunc(r.programs, func(name string) bool { return strings.Contains(line, name) }) || strings.Contains(line, "permissive=1") {
			continue
		}
		const layout = "2006-01-02T15:04:05"
		at, err := time.Parse(layout, line[:min(len(line), len(layout))])
		for _, pattern := range []*regexp.Regexp{oomKill, denial} {
			if match := pattern.FindStringSubmatch(line); err == nil && match != nil && slices.Contains(r.programs, match[1]) {
				events = append(events, nodestate.KernelEvent{Time: at, Denial: pattern == denial, Text: startlog.Redact(match[0])})
			}
		}
	}
	r.facts.Kernel = events[max(0, len(events)-kept):]
}

// readBootstrapFlags records the files that make every start of a Galera server a bootstrap. Their other content can hold secrets.
func (r *reader) readBootstrapFlags() {
	if r.protocol != galeraSQL {
		return
	}
	for _, pattern := range nodestate.ServiceFiles {
		names, _ := fs.Glob(r.Root, pattern) // the patterns are well formed
		for _, name := range names {
			if info, err := fs.Stat(r.Root, name); err != nil || !info.Mode().IsRegular() { // a mask
				continue
			}
			text, err := fs.ReadFile(r.Root, name)
			if flag, ok := nodestate.FindBootstrapFlag(name, text); !r.failed("/"+name, err) && ok {
				r.facts.BootstrapFlags = append(r.facts.BootstrapFlags, flag)
			}
		}
	}
}
