package rows

import (
	"cmp"
	"context"
	"io"
	"os"
	"slices"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// reachedFrom returns patterns for the other tables that a DELETE in the selected ones can change.
func reachedFrom(selected []string, links ...[]pointintime.Link) []string {
	return lists.Map(pointintime.Reach(slices.Concat(links...), tables.NewSelection(selected).Has), patternOf)
}

// withCascade returns the selection for a command that we print. A load of the parents alone would leave their cleared references for good.
func withCascade(selected []string, links ...[]pointintime.Link) []string {
	return slices.Concat(selected, reachedFrom(selected, links...))
}

// uncountedCascade returns patterns for the tables that the command after a count has to add.
func (in *dumpInput) uncountedCascade(ctx context.Context) []string {
	o := in.options
	if o.Where != "" { // the condition would apply to the added tables too, where its columns mean something else
		return nil
	}

	var elsewhere []pointintime.Link
	if p := cmp.Or(in.choice.Point, in.choice.Source); p != nil && o.Node == "" { // a named backup is the only source
		env := in.env
		env.Stderr = io.Discard // the count has printed the same remarks on the inputs
		elsewhere = linksOfOtherDumps(ctx, env, in.arguments, o.InputOptions, p.Backup)
	}
	return reachedFrom(o.Tables, in.traced.Links(), elsewhere)
}

// linksOfBackup reads the definitions of a backup of any form. Both results are nil if it cannot be opened, which the count then reports.
func linksOfBackup(ctx context.Context, env invocation.Env, args []string, o *invocation.ExtractOptions, name string) ([]pointintime.Link, *backups.Backup) {
	if len(o.Tables) == 0 || !canReadAgain(args) {
		return nil, nil
	}

	options := &dumpOptions{InputOptions: o.InputOptions, Format: string(dump.SQL), Node: name, Tables: o.Tables, PutBack: string(pointintime.CountOnly)}
	in := &dumpInput{env: env, options: options}
	defer in.close()

	source, _, _ := in.prepare(ctx, args, nil) // a refusal of the rows leaves the definitions
	if source == nil || in.choice.Source == nil {
		return nil, nil
	}
	return source.Backup().Links(), in.choice.Source.Backup
}

// linksOfOtherDumps returns the foreign keys in the dumps of single databases, except those within own, which may be nil.
// Their summaries do not have the rules, so each key counts as a cascade.
func linksOfOtherDumps(ctx context.Context, env invocation.Env, args []string, o invocation.InputOptions, own *backups.Backup) (links []pointintime.Link) {
	hasNoOthers := own != nil && (own.Summary == nil || own.IsOfWholeServer() || slices.Equal(args, []string{own.Path}))
	if hasNoOthers || !canReadAgain(args) {
		return nil
	}

	var each choice.Databases
	o.Chooser = each.Choose
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o)
	if err != nil {
		return nil // the load then names the children that it meets
	}
	defer a.Close()

	isOwn := func(t sqldump.TableName) bool {
		return own != nil && slices.Contains(own.Summary.DatabaseNames, t.Database)
	}
	nameOf := func(t sqldump.TableName) pointintime.Name {
		return pointintime.Name{Database: t.Database, Object: t.Table}
	}
	for _, part := range lists.Where(each.Parts, func(part choice.Database) bool { return part.Dump.Summary != nil }) {
		for child, parents := range part.Dump.Summary.Parents {
			for _, parent := range parents {
				if !isOwn(child) || !isOwn(parent) {
					links = append(links, pointintime.Link{Parent: nameOf(parent), Child: nameOf(child)})
				}
			}
		}
	}
	return links
}

// canReadAgain reports whether there are paths, and none is a pipe.
func canReadAgain(paths []string) bool {
	return len(paths) > 0 && !slices.ContainsFunc(paths, func(path string) bool {
		info, err := os.Stat(path)
		return err != nil || !info.IsDir() && !info.Mode().IsRegular()
	})
}
