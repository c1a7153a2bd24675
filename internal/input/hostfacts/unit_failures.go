package hostfacts

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// endedCommand matches a command whose failure fails the start: systemd/systemd src/systemctl/systemctl-show.c, print_property.
// Its arguments can hold secrets.
var endedCommand = regexp.MustCompile(`(?m)^(ExecStart\w*)=\{ path=(\S+) ; .* ; ignore_errors=no ; .* ; code=exited ; status=([1-9]\d{0,2})\b`)

// firstSetupStatus is the lowest status with which systemd itself gives up on a command: systemd.exec(5), "Process Exit Codes".
const firstSetupStatus = 200

// readUnitFailures records the command and the required units that have failed. Call it after readUnit.
func (r *reader) readUnitFailures(ctx context.Context) {
	m := r.facts.Manager
	if m == nil || m.State == nodestate.Active {
		return
	}
	// readUnit has reported a systemctl that fails.
	out, _ := r.Run(ctx, "systemctl", "show", "--property=ExecStartPre,ExecStart,ExecStartPost,Requires,Requisite,BindsTo", "--", m.Name)
	m.FailedCommand = failedCommand(string(out))
	values := parsePairs(string(out), "=")
	required := strings.Fields(values["Requires"] + " " + values["Requisite"] + " " + values["BindsTo"])
	if len(required) == 0 {
		return
	}
	for i, name := range required { // systemctl quotes a name with a backslash
		if unquoted, err := strconv.Unquote(name); err == nil {
			required[i] = unquoted
		}
	}
	out, _ = r.Run(ctx, slices.Concat([]string{"systemctl", "show", "--property=Id,ActiveState", "--"}, required)...)
	for block := range strings.SplitSeq(string(out), "\n\n") {
		if unit := parsePairs(block, "="); unit["ActiveState"] == nodestate.UnitFailed {
			m.FailedUnits = append(m.FailedUnits, unit["Id"])
		}
	}
	slices.Sort(m.FailedUnits)
}

// failedCommand returns nil if only the server itself has failed.
func failedCommand(properties string) *nodestate.Command {
	for _, match := range endedCommand.FindAllStringSubmatch(properties, -1) {
		status, _ := strconv.Atoi(match[3]) // three digits fit
		if match[1] != "ExecStart" || status >= firstSetupStatus {
			return &nodestate.Command{Setting: match[1], Program: match[2], Status: status}
		}
	}
	return nil
}
