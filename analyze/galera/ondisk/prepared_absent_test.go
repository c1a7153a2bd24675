package ondisk

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestAnAbsentBinlogDecidesNothing(t *testing.T) {
	elsewhere := innodb.LogPosition{File: "/var/log/mysql/bin.000003"}
	withOptions := func(d *Directory) { d.Layout.Options = []string{"etc/my.cnf"} }

	for name, c := range map[string]struct {
		change  func(*Directory)
		last    innodb.LogPosition
		isKnown bool
	}{
		"a bare copy":                     {change: func(*Directory) {}},
		"InnoDB names a log":              {change: withOptions, last: elsewhere},
		"the options name a log":          {change: func(d *Directory) { withOptions(d); d.Layout.Server.LogBin.Set = true }},
		"MySQL 8 has one by default":      {change: func(d *Directory) { withOptions(d); d.Sizes = map[string]int64{"mysql.ibd": 1} }},
		"the options have none":           {change: withOptions, isKnown: true},
		"the options switch it off":       {change: func(d *Directory) { d.Layout.Server.LogBinOff.V = true }, last: elsewhere, isKnown: true},
		"a backup is restored without it": {change: func(d *Directory) { d.Backup = &Backup{} }, last: elsewhere, isKnown: true},
	} {
		d := &Directory{Data: ".", Evidence: Evidence{Layout: Layout{Data: ".", Binlog: "."}}}
		c.change(d)

		r := resolver{model: NewReader(d, fstest.MapFS{}), position: new(int64(4))}
		_, isKnown := r.resolve(c.last, []innodb.Prepared{{Position: innodb.Position{Seqno: 5}}})
		assert.Equal(t, c.isKnown, isKnown, name)
	}
}

func TestALeftoverBinlogDecidesNothing(t *testing.T) {
	d := &Directory{}
	index := binlog.ParseIndex("bin.index", []byte("./bin.000001\n"))

	assert.False(t, d.isFormerBinlog(index, true, innodb.LogPosition{File: "./bin.000001"}))
	assert.True(t, d.isFormerBinlog(index, false, innodb.LogPosition{}), "the crash would have left it in use")
	assert.True(t, d.isFormerBinlog(index, true, innodb.LogPosition{File: "/var/log/mysql/bin.000001"}))
}

func TestOldBundlesGetTheRange(t *testing.T) {
	e := &Engine{Exact: true, Seqno: 4, Settled: 4, Printed: "position", Prepared: []innodb.Prepared{{Position: innodb.Position{Seqno: 5}}}}
	d := &Directory{Evidence: Evidence{Engine: e}}
	d.reopenPrepared()

	assert.False(t, e.Exact)
	assert.Empty(t, e.Printed)
	assert.True(t, e.IsRecoverable())
}
