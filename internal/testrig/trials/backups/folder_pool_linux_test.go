//go:build trials

package backups

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// A pool has the real backups from which folders are drawn. Each chain was restored on a real server.
type pool struct {
	t   *testing.T
	dir string

	chains      [][]*run // of a Galera node and of a standalone server
	otherFull   *run     // of another node of the cluster
	afterSST    []*run   // a full backup and an increment; nil if they happen to restore
	killed      *run
	hasMydumper bool

	isPacked map[string]bool
}

// These scripts print a dump.
var (
	soundDumps = []string{
		`dump -A --routines --events --master-data=2`, `dump shop`, `dump -B shop --skip-extended-insert --complete-insert --hex-blob`, `dump shop --skip-opt`,
		`echo 'SET autocommit=0;'; dump shop; echo 'COMMIT;'`, `dump shop --replace --no-autocommit; echo '-- done'`,
	}
	// otherDumps put the statements of mariadb-dump between the first and last lines of other programs.
	otherDumps = []string{
		`printf -- '-- Adminer 4.8.1 MySQL dump\n\n'; bare; echo "-- $(date -u '+%F %T')"`,
		`printf -- '-- phpMyAdmin SQL Dump\n-- Host: db\nSTART TRANSACTION;\n-- Database: \140shop\140\n'; bare; echo 'COMMIT;'`,
		`printf -- '-- HeidiSQL Version: 12.8\n/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;\n'; bare; ` +
			`echo '/*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT */;'`,
		`printf '/*\n Navicat Premium Data Transfer\n Source Schema : shop\n*/\nSET FOREIGN_KEY_CHECKS = 0;\n'; bare; echo 'SET FOREIGN_KEY_CHECKS = 1;'`,
	}
	// lostDumps are of the whole server, before and after it has lost a database.
	lostDumps   = []string{`dump -A`, `dump -A --ignore-database=shop`}
	brokenDumps = []string{
		`echo 'Warning: World-writable config file is ignored'; dump shop`, `dump shop --no-data`, `dump shop --no-create-info`, `dump shop | head -c 90000`,
		`dump shop | grep -v ENGINE=`, `dump shop | head -c 5000; dump shop`, `dump shop | iconv -t utf-16`, `dump nowhere 2>&1`, `true`,
	}
)

func (p *pool) dumpFile(kind string, number int) string {
	return fmt.Sprintf("%s/%s%d.sql", p.dir, kind, number)
}

func newPool(t *testing.T, seed uint64) *pool {
	alone := newNode(t)
	p := &pool{t: t, dir: scratch(t), isPacked: map[string]bool{}}
	cluster := realserver.Available(t).NewCluster(t, 2, realserver.Options{Binlog: true, Life: time.Hour})
	require.NoError(t, cluster.Start(t.Context()))
	member := &source{t: t, random: rand.New(rand.NewPCG(seed, 1))}
	member.moveTo(cluster.Nodes[1], schema)
	p.chains = append(p.chains, p.takeChain(member, "member"))
	p.killed = member.backUp(p.dir+"/killed", nil, false, p.chains[0][0].took/4)
	p.takeDumps(socketOf(member.node))
	p.takeIncrementAfterSST(member, cluster)
	member.moveTo(cluster.Nodes[0], "USE shop")
	p.otherFull = p.takeRestorable(member, "other", nil)
	cluster.Kill()

	require.NoError(t, alone.StartAlone(t.Context()))
	standalone := &source{t: t, random: rand.New(rand.NewPCG(seed, 2))}
	standalone.moveTo(alone, schema)
	p.chains = append(p.chains, p.takeChain(standalone, "alone"))
	alone.Kill()
	return p
}

func (s *source) moveTo(node *realserver.Node, firstStatements string) {
	db := connect(s.t, socketOf(node))
	s.t.Cleanup(func() { db.Close() })
	s.node = node
	s.db = db
	require.NoError(s.t, s.commit(firstStatements))
}

// take adds a run to a chain, and restores the result.
func (p *pool) take(s *source, name string, chain []*run) (*run, error) {
	var base *run
	var dirs []string
	for _, base = range chain {
		dirs = append(dirs, base.dir)
	}
	r := s.backUp(p.dir+"/"+name, base, false, 0)
	return r, restore(p.t, append(dirs, r.dir), forms()[0], s.stateOf(r))
}

// takeRestorable repeats a run that a concurrent schema change has spoiled.
func (p *pool) takeRestorable(s *source, name string, chain []*run) *run {
	for attempt := 0; ; attempt++ {
		r, err := p.take(s, fmt.Sprintf("%s-%d-%d", name, len(chain), attempt), chain)
		if err == nil {
			return r
		}
		require.Less(p.t, attempt, 3, err)
	}
}

func (p *pool) takeChain(s *source, name string) (chain []*run) {
	for range 3 {
		chain = append(chain, p.takeRestorable(s, name, chain))
	}
	return chain
}

func (p *pool) takeDumps(socket string) {
	const define = `S=$1; dump() { mariadb-dump --no-defaults --user=root --socket="$S" --single-transaction "$@"; }; ` +
		`bare() { dump shop --compact --complete-insert | grep -v 'sandbox mode'; }; exec > "$2"; `
	const client = `mariadb --no-defaults --user=root --socket="$1" -e "$2"`
	mustShell(p.t, client, socket, "CREATE DATABASE wiki; CREATE TABLE wiki.pages (id INT PRIMARY KEY, body TEXT); "+
		"INSERT INTO wiki.pages SELECT seq, MD5(seq) FROM wiki.seq_1_to_100")
	defer mustShell(p.t, client, socket, "DROP DATABASE wiki")
	for kind, scripts := range map[string][]string{"sound": soundDumps, "other": otherDumps, "lost": lostDumps, "broken": brokenDumps} {
		for i, script := range scripts {
			mustShell(p.t, define+script+"; true", socket, p.dumpFile(kind, i))
		}
	}
	if _, err := exec.LookPath("mydumper"); err == nil {
		p.hasMydumper = true
		mustShell(p.t, `mydumper --defaults-file /dev/null -u root -S "$1" -c -B shop -o "$2"`, socket, p.dir+"/mydumper")
	}
}

// takeIncrementAfterSST first makes the pages of the two nodes differ, as months of parallel writes do.
func (p *pool) takeIncrementAfterSST(s *source, cluster *realserver.Cluster) {
	ctx := p.t.Context()
	_, err := s.node.SQL(ctx, fmt.Sprintf("BEGIN; INSERT INTO shop.orders SELECT -CAST(seq AS INT), seq, REPEAT('x', 200) FROM shop.seq_1_to_%d; ROLLBACK",
		1000+s.random.IntN(2000)))
	require.NoError(p.t, err)
	require.NoError(p.t, s.commit("INSERT INTO orders (amount, note) SELECT seq, REPEAT(MD5(seq), 6) FROM seq_1_to_1500"))
	require.NoError(p.t, s.node.Stop(ctx)) // a checkpoint
	require.NoError(p.t, s.node.Join(ctx))
	s.moveTo(s.node, "USE shop")
	full := p.takeRestorable(s, "before-sst", nil)
	require.NoError(p.t, s.node.Stop(ctx))
	_, err = cluster.Nodes[0].SQL(ctx, "UPDATE shop.docs SET body = REPEAT(MD5(id), 9000); INSERT INTO shop.orders (amount, note) "+
		"SELECT seq, REPEAT('y', 200) FROM shop.seq_1_to_500")
	require.NoError(p.t, err)
	mustShell(p.t, `rm "$1/grastate.dat"`, s.node.Dir)
	require.NoError(p.t, s.node.Join(ctx))
	s.moveTo(s.node, "USE shop")
	increment, err := p.take(s, "after-sst", []*run{full})
	p.t.Logf("the restore of an increment after an SST: %v", err)
	if err != nil {
		p.afterSST = []*run{full, increment}
	}
}

// inForm returns a run as a directory, stream or tarball.
func (p *pool) inForm(r *run, f form) string {
	if key := r.dir + f.suffix; f.suffix != "" && !p.isPacked[key] {
		mustShell(p.t, f.pack, r.dir, key)
		p.isPacked[key] = true
	}
	return r.dir + f.suffix
}
