package invocation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// commonFlags is the key of a command's annotation that ListFirst sets.
const commonFlags = "common flags"

// briefUsages replace the usages that do not fit one line among the other flags. The manual page has the full text.
var briefUsages = map[string]string{
	"address":         "this member has a new address",
	"allow-encrypted": "pass encrypted backups by their age and size",
	"backup":          "all copies are backups (or none, with =false)",
	"check-name":      "label all metrics with this name",
	"choose":          "use this node or backup",
	"cluster":         "select one of several clusters",
	"cluster-yaml":    "Raft: build a cluster with these members",
	"color":           "auto, always or never",
	"context":         "use this kubectl context",
	"custody":         "add a chain of custody, with input digests",
	"database":        "Raft: replace the database by this SQLite file",
	"deep":            "with =false, skip the check of the pages",
	"definition":      "take missing table definitions from this file",
	"fail-on":         "status 1 from: error, warning or never",
	"host":            "systemd, docker, kubernetes, snap and others",
	"id":              "Raft: this directory belongs to that member",
	"key-file":        "decrypt MariaDB's tables with these keys",
	"live-ok":         "read the directory of a running server",
	"lost":            "these members are permanently lost",
	"manifest":        "compare the files with this manifest",
	"max-age":         "limit the age of the newest restorable point",
	"namespace":       "the pods are in this Kubernetes namespace",
	"node":            "select one of several nodes",
	"plan":            "use this plan; analyze -v lists them",
	"onto":            "restore a backup onto these hosts; see restore",
	"quiet":           "hide progress, and warnings about single files",
	"redact":          "none, values (secrets) or strict (names too)",
	"running":         "these servers are up, although they look crashed",
	"server":          "predict the start of this server release",
	"system":          "read only this family or product",
	"unrecovered":     "read pages as they are, without the redo log",
	"until":           "read the binary logs only up to this point",
	"verbose":         "show all details",
	"write-manifest":  "write a manifest to this new file",
}

// ListFirst names the flags that the help of a command describes in full, in that order. The others get one line each.
func ListFirst(cmd *cobra.Command, names ...string) {
	cmd.Annotations = map[string]string{commonFlags: strings.Join(names, " ")}
}

// Unlisted keeps flags that every command with nodes takes out of the help of
// one for which they change nothing.
func Unlisted(cmd *cobra.Command, names ...string) {
	for _, name := range names {
		cmd.Flags().Lookup(name).Hidden = true
	}
}

// ListOnly leaves all other flags of a command out of its help. They still work.
func ListOnly(cmd *cobra.Command, names ...string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Hidden = !slices.Contains(names, f.Name) })
}

// VisibleFlags returns the common flags of a command, and the others. Without ListFirst, all are common.
func VisibleFlags(cmd *cobra.Command) (common, others []*pflag.Flag) {
	names := strings.Fields(cmd.Annotations[commonFlags])
	for _, name := range names {
		common = append(common, cmd.Flags().Lookup(name))
	}

	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		switch {
		case f.Hidden || slices.Contains(names, f.Name):
		case len(names) == 0:
			common = append(common, f)
		default:
			others = append(others, f)
		}
	})
	return common, others
}

// describeFlags returns the part of a help screen that lists the flags.
func describeFlags(cmd *cobra.Command, width int) string {
	common, others := VisibleFlags(cmd)
	text := "\nFlags:\n" + flagColumns(common, width, FlagUsage)
	if len(others) > 0 {
		text += "\nOther flags:\n" + flagColumns(others, width, briefUsage)
	}
	return text
}

func flagColumns(flags []*pflag.Flag, width int, usageOf func(*pflag.Flag) string) (text string) {
	tagWidth := 0
	for _, f := range flags {
		tagWidth = max(tagWidth, len(FlagTag(f)))
	}

	for _, f := range flags {
		tag := fmt.Sprintf("  %-*s  ", tagWidth, FlagTag(f))
		text += WrapHanging(width, tag, len(tag), strings.Fields(usageOf(f)))
	}
	return text
}

// FlagUsage returns the description of a flag, with its default.
func FlagUsage(f *pflag.Flag) string {
	_, text := pflag.UnquoteUsage(f)
	if !slices.Contains([]string{"", "false", "0", "0s", "[]"}, f.DefValue) {
		text += " (default " + f.DefValue + ")"
	}
	return text
}

func briefUsage(f *pflag.Flag) string { return cmp.Or(briefUsages[f.Name], FlagUsage(f)) }

// FlagTag returns a flag as it is typed, such as "-o, --output FILE".
func FlagTag(f *pflag.Flag) string {
	argument, _ := pflag.UnquoteUsage(f)
	tag := strings.TrimSpace("--" + f.Name + " " + argument)
	if argument != "" && f.NoOptDefVal != "" {
		tag = "--" + f.Name + "[=" + argument + "]"
	}
	if f.Shorthand != "" {
		return "-" + f.Shorthand + ", " + tag
	}
	return tag
}
