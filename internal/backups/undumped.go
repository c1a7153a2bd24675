package backups

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// findUndumpedTables finds the dumps of a whole server that lack a table which was created after an earlier one. No backup has that
// table, so only the earlier dump and its logs restore it.
func (f *Folder) findUndumpedTables(ctx context.Context, s *Series, newestFirst []*Backup) {
	dumps := lists.Where(newestFirst, func(b *Backup) bool { return b.holdings() != nil && b.IsOfWholeServer() })
	if len(dumps) < 2 {
		return
	}

	var size int64
	binlogs := f.allLogs(ctx)
	for _, l := range binlogs {
		size += l.Size
	}
	s.hasUnsearchedLogs = size > f.ComparedBytes // an outage cannot wait for weeks of logs
	if len(binlogs) == 0 || s.hasUnsearchedLogs {
		return
	}
	for _, b := range dumps {
		f.Place(ctx, b)
	}

	// A replay that ends before the newest dump would lose more than the table.
	var stopped *Point
	for _, earlier := range slices.Backward(dumps[1:]) {
		if stopped != nil && stopped.passes(earlier) { // it would stop at the same gap
			continue
		}

		p, isWhole := f.replayBetween(ctx, earlier, dumps[0], &rowlog.DecoderCheck{})
		if isWhole {
			f.noteUndumped(s, p, dumps)
			return
		}
		stopped = p
	}
}

// noteUndumped records what each dump lacks of the tables that the replay of a point creates.
func (f *Folder) noteUndumped(s *Series, p *Point, newestFirst []*Backup) {
	complete := p.Backup
	for _, b := range slices.Backward(newestFirst[:slices.Index(newestFirst, p.Backup)]) {
		known := f.Accepted(b)
		missing := lists.Where(p.tablesMissingFrom(b), func(n logs.Need) bool {
			fact, _ := describeNeed(b, n, &s.Changes.Names)
			return !acceptsOmission(known, fact, n) && !b.hasLost(n)
		})
		if len(missing) == 0 {
			complete = b
			continue
		}

		tables := lists.Map(missing, func(n logs.Need) sqldump.TableName { return sqldump.TableName{Database: n.Database, Table: n.Table} })
		text := b.Name + " lacks " + prose.JoinFirst(quoteTables(tables, &s.Changes.Names), maxListed) + ", which the logs after " + complete.Name + " have"
		s.lacks[b] = append(s.lacks[b], &Lack{Text: text, Earlier: complete, tables: tables})
	}
}

func (r *resolver) warnOfUnsearchedLogs(b *Backup) {
	if b.Series.hasUnsearchedLogs {
		text := "the logs before " + b.Name + " are too large to search now for tables that its job leaves out; lastwrite verify does that"
		r.result.Warnings = append(r.result.Warnings, text)
	}
}
