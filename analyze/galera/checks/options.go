package checks

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// readOnlyRecovery is the innodb_force_recovery from which InnoDB takes no
// writes (mariadb 10.11 storage/innobase/srv/srv0start.cc srv_start).
const readOnlyRecovery = 5

// removeOption is the reason in the step that removes an option.
const removeOption = "remove it from the option file before any start"

// checkOptionFiles reports option files that the server refuses or ignores.
func checkOptionFiles(_ *state.Comparison, m *state.Model) (found check.Problems) {
	if d := m.Layout.Refused; d != nil {
		found = append(found, optionProblem(m, d.Span, d.Got, recovery.ExplainDefaults(d.File, d.Got, recovery.BadDefaults)).FixedBy(corrected(m)...).
			EndangersRestart("Correct the option file "+path.Base(d.File)+"."))
	}
	for _, d := range m.Layout.Damage {
		if path.Base(d.File) == serverstart.PersistedFile {
			found = append(found, optionProblem(m, d.Span, d.Got, d.File+" cannot be parsed, so the settings of SET PERSIST are unknown. "+
				"Correct or remove that file before any start.").LossUnknown("the flush settings of "+m.Name()+" are unknown"))
		}
		if d.Field == optionfile.FieldLineEnds {
			found = append(found, optionProblem(m, d.Span, d.Got, fmt.Sprintf("The lines of %s end in carriage returns alone, so neither the server "+
				"nor lastwrite sees its options. Convert them to line feeds, and analyze again.", d.File)).
				FixedBy(convertLineEnds(m, d.File)...).
				Warns("The options of %s are unknown (LWG045). Convert the line ends of %s, and analyze again.", m.Name(), d.File))
		}
	}
	for _, file := range m.Layout.Ignored {
		found = append(found, optionProblem(m, parse.Span{File: file}, "world-writable", fmt.Sprintf(
			"%s is world-writable, so the server ignores it, including its path and cluster settings. "+
				"Recent releases do read it from a read-only mount, such as /etc under ProtectSystem=full. Set its mode to 0644.", file)))
	}
	return found
}

// checkRecoveryOptions reports options that keep a node from starting as a member at
// its own position.
func checkRecoveryOptions(_ *state.Comparison, m *state.Model) (found check.Problems) {
	add := func(at parse.Span, quote, text string, fix []recovery.Action) {
		found = append(found, optionProblem(m, at, quote, text).FixedBy(fix...).EndangersRestart("Remove "+quote+" from the option file.").
			Requires("The option file of %s has settings that interfere with the recovery (LWG045). Remove them before the first step.", m.Name()))
	}
	s := m.Layout.Server
	if o := s.WsrepStartPosition; o.Set {
		add(o.At, "wsrep_start_position", "wsrep_start_position is set in the option file: "+
			"it overrides the recovered position with an old one at every start.",
			setOption(m, o.At, "wsrep_start_position", removeOption))
	}
	if o := s.WsrepRecover; o.V {
		add(o.At, "wsrep_recover", "wsrep_recover is set in the option file: the server prints its position and exits.",
			setOption(m, o.At, "wsrep_recover", removeOption))
	}
	if o := s.ForceRecovery; o.V > 0 {
		text := "innodb_force_recovery is set: InnoDB skips parts of crash recovery but still accepts writes, on data that may be inconsistent."
		if o.V >= readOnlyRecovery {
			text = "innodb_force_recovery is set: InnoDB skips most of crash recovery and accepts no writes."
		}
		add(o.At, fmt.Sprintf("innodb_force_recovery = %d", o.V), text, setOption(m, o.At, "innodb_force_recovery", removeOption))
	}
	if m.SwitchedOff() {
		add(s.WsrepOn.At, "wsrep_on = OFF", "wsrep_on is off: the server would run standalone, and its writes would not be replicated.",
			setOption(m, s.WsrepOn.At, "wsrep_on = ON", "set wsrep_on = ON so that writes are replicated"))
		found[len(found)-1].RestartFix = writeWsrepOn
	}
	return found
}

// checkDisabledEngines reports options that switch off a plugin of MariaDB which has tables here
// (mariadb 10.11 sql/sql_plugin.cc test_plugin_options). MySQL has no such option for InnoDB or partitions.
func checkDisabledEngines(_ *state.Comparison, m *state.Model) (found check.Problems) {
	s := m.Layout.Server
	for _, plugin := range []struct {
		name, extension string
		option          optionfile.Value[string]
	}{{"innodb", ".ibd", s.InnoDB}, {"archive", ".ARZ", s.Archive}, {"partition", ".par", s.Partition}} {
		isOn, isSwitch := optionfile.ParseBool(plugin.option.V)
		hasOption := m.Node.Product == ondisk.MariaDB || plugin.name == "archive"
		if isOn || !isSwitch || !hasOption {
			continue
		}

		for _, file := range slices.Sorted(maps.Keys(m.DataSizes())) {
			if path.Ext(file) == plugin.extension && !m.IsUnused(file) {
				text := fmt.Sprintf("The options switch off the plugin %s, so the server cannot open tables such as %s.", plugin.name, file)
				fix := setOption(m, plugin.option.At, plugin.name+" = ON", "set "+plugin.name+" = ON, because tables need that plugin")
				problem := optionProblem(m, plugin.option.At, plugin.name+" = OFF", text).FixedBy(fix...).
					EndangersRestart("Switch the plugin " + plugin.name + " on in the option file.")

				// The server aborts without its default engine (MariaDB sql/mysqld.cc init_default_storage_engine_impl).
				if plugin.name == "innodb" && (!s.Engine.Set || strings.EqualFold(s.Engine.V, "innodb")) {
					problem = problem.Refuses("Unknown/unsupported storage engine: InnoDB")
					problem.Lead = "The options of " + m.Name() + " switch off InnoDB, so its server does not start."
				}
				found = append(found, problem)
				break
			}
		}
	}
	return found
}

// checkProviderOptions reports provider options that change how a cluster recovers.
func checkProviderOptions(_ *state.Comparison, m *state.Model) (found check.Problems) {
	p := m.Layout.Server.Provider
	if o := p.PCIgnoreSB; o.V {
		found = append(found, optionProblem(m, o.At, "pc.ignore_sb",
			"pc.ignore_sb is on: after a network partition both sides keep accepting writes, and their data diverges."))
	}
	if o := p.PCRecovery; o.Set && !o.V {
		found = append(found, optionProblem(m, o.At, "pc.recovery",
			"pc.recovery is off: the cluster does not restore its Primary Component after a power failure, even if all "+
				"members return.").With(check.NeedsFix))
	}
	if o := p.GCacheRecover; o.Set && !o.V {
		found = append(found, optionProblem(m, o.At, "gcache.recover",
			"gcache.recover is off: the server discards the gcache at startup, so nodes that join the bootstrapped one need an SST."))
	}
	return found
}

// checkRefusedOptions reports options that end every start.
func checkRefusedOptions(_ *state.Comparison, m *state.Model) (found check.Problems) {
	for _, o := range m.ObstaclesOf(ondisk.WrongOption) {
		name, value, sets := strings.Cut(o.Option, " = ")
		text := "The server does not recognize it: it was removed from this release or is misspelled. Remove it."
		if sets {
			text = "The files are intact, so the option is wrong. It must be " + value + "."
		}
		fix := setOption(m, o.At, o.Option, "correct the option that made the last start fail")
		if len(fix) == 1 && fix[0].Op == recovery.Configure {
			fix[0].Why = "every start fails with the option " + name + " as it is"
		}
		found = append(found, optionProblem(m, o.At, o.Quote, fmt.Sprintf("Every start fails because of the option %s, with %q. %s", name, o.Error, text)).
			Refuses(o.Error).
			FixedBy(fix...))
	}
	return found
}

func optionProblem(m *state.Model, at parse.Span, quote, text string) check.Problem {
	return check.New("LWG045", m.Name(), m.At(at, quote), "%s", text).With(check.OutsideData)
}

// setOption returns the action that writes "name = value" into the option file at a
// span, or comments out a name. If the file's path on the host is not known, the
// operator is asked to find it.
func setOption(m *state.Model, at parse.Span, option, why string) []recovery.Action {
	if o, ok := m.StartOption(at); ok {
		return []recovery.Action{setStartOption(m, o, option, why)}
	}
	h := m.Host()
	switch file := optionFileOn(m, h, at); {
	case file != "":
		return []recovery.Action{do.Configure{Path: file, Options: []string{option},
			Why: "this option bootstraps at every start or interferes with the recovery"}.On(h)}
	case h.Remote():
		return nil
	case slices.Contains(m.Layout.CommandFiles, at.File):
		return []recovery.Action{changeArgument(h, at.File, option)}
	}
	return []recovery.Action{lookFor(h, option, why)}
}

// optionFileOn returns the path of an option file as the commands see it, "" if that is not known.
func optionFileOn(m *state.Model, h *recovery.Host, at parse.Span) string {
	root, inside := strings.CutSuffix(h.Data, "/"+m.Data)
	switch {
	case !slices.Contains(m.Layout.Options, at.File):
		return ""
	case at.File == recovery.KollaOptions, !h.Bare() && strings.HasPrefix(at.File, "etc/"):
		return "/" + at.File
	case h.Bare() && (inside || strings.HasPrefix(at.File, "etc/")):
		return path.Join(root, at.File)
	}
	return ""
}

// corrected has a person correct an option file because of which every server program
// ends.
func corrected(m *state.Model) []recovery.Action {
	d, h := m.Layout.Refused, m.Host()
	if d == nil || h.Remote() {
		return nil
	}
	return []recovery.Action{recovery.CorrectDefaults(h, d.File, d.Got)}
}

// convertLineEnds has a person convert an option file. The plan cannot allow for its options, so the step asks for a new analysis.
func convertLineEnds(m *state.Model, file string) []recovery.Action {
	h := m.Host()
	if h.Remote() {
		return nil
	}
	return []recovery.Action{do.Run{Decides: true, Text: "my_print_defaults mysqld",
		Why: "the lines of " + path.Base(file) + " end in carriage returns alone, which hides its options. " +
			"Convert them to line feeds until this prints the options. Then analyze again: they can change the steps"}.With(step.Edits).On(h)}
}

// lookFor has a person change an option in a file that was not given.
func lookFor(h *recovery.Host, option, why string) recovery.Action {
	name, _, _ := strings.Cut(option, " ")
	pattern := strings.NewReplacer("-", "[-_]", "_", "[-_]").Replace(name)

	// No host has all of these paths, and the option may be gone already.
	search := recovery.Line("grep -rnE %s /etc/my.cnf /etc/my.cnf.d /etc/mysql 2>/dev/null || true", pattern)
	return do.Run{Decides: true, Text: search, Why: why + ". Continue when you have edited the file"}.With(step.Edits).On(h)
}

// changeArgument has a person change an option that a unit or Pacemaker passes, and that no option file can override.
func changeArgument(h *recovery.Host, file, option string) recovery.Action {
	name, value, sets := strings.Cut(option, " = ")
	change := prose.Either(sets, "set --"+name+"="+value, "remove --"+name)
	task := fmt.Sprintf("In %s, %s. Then run systemctl daemon-reload.", recovery.Quote("/"+file), change)
	if file == serverstart.CIB {
		task = "In additional_parameters of Pacemaker's resource, " + change + "."
	}
	return do.Run{Text: analyze.Task(task), Why: "the server gets this option as an argument at every start"}.With(step.Edits).On(h)
}
