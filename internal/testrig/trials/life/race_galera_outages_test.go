//go:build trials

package life

import (
	"time"

	"github.com/stretchr/testify/require"
)

// cutWhileWriting powers all hosts off while clients write through some.
func (l *life) cutWhileWriting(writers ...*host) {
	stop := l.startLoad(writers...)
	l.powerOff(l.members...)
	stop()
}

// hostStaysOff has no client on the lost host, so the others have every acknowledged write.
func (g *galera) hostStaysOff() scene {
	lost, others := g.divide(1)
	g.cutWhileWriting(others...)
	return scene{inventory: inventory{lost: names(lost)}}
}

// staggeredCuts boots the stale host first. Its server keeps the others from restoring their view.
func (g *galera) staggeredCuts() scene {
	stale, others := g.divide(1)
	stop := g.startLoad(g.members...)
	g.powerOff(stale...)
	require.NoError(g, g.awaitService(others))
	g.cutWhileWriting(others...)
	stop()
	return scene{early: stale[0].Name}
}

func (g *galera) cleanReboot() scene {
	g.stopInTurn()
	return scene{}
}

// lostQuorum kills two servers in turn. The last one still runs, outside a Primary Component.
func (g *galera) lostQuorum() scene {
	first, others := g.divide(1)
	stop := g.startLoad(g.members...)
	g.kill(first...)
	require.NoError(g, g.awaitService(others))
	g.load(others...)

	g.kill(others[0])
	require.True(g, g.await(time.Minute, func() bool { return !g.isServing(g.ctx, others[1]) }), "the survivor keeps its quorum")
	stop()
	return scene{}
}

func (g *galera) allKilled() scene {
	g.killAll()
	return scene{disabled: names(g.members)}
}

func (g *galera) cutInMaintenance() scene {
	stopped, others := g.divide(1)
	g.stop(stopped...)
	g.cutWhileWriting(others...)
	return scene{}
}

// staleOnTightDisk leaves a node that needs an SST, and whose data fills 70 % of its file system.
func (g *galera) staleOnTightDisk() scene {
	stale, others := g.divide(1)
	g.kill(stale...)
	g.load(others...)
	g.wrapCaches(others[0])
	g.cutWhileWriting(others...)

	const shrink = `cd /var/lib && mv mysql /root/moved && mkdir mysql && used=$(du --summarize --apparent-size /root/moved | cut -f 1) &&
		mount --types tmpfs --options size=$((used * 10 / 7))k disk mysql && cp --archive --sparse=never /root/moved/. mysql && rm -r /root/moved`
	return scene{afterBoot: func() { g.on(g.member(stale[0].Name), shrink) }}
}

// staleBootstrap bootstraps a node that has missed writes, and lets it take others. Only its server starts at boot.
func (g *galera) staleBootstrap() scene {
	stale, others := g.divide(1)
	g.stop(stale...)
	g.load(others...)
	g.load(others...)
	g.powerOff(others...)

	g.on(stale[0], "sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "+g.dataDir()+"/grastate.dat")
	require.NoError(g, g.bootstrap(stale[0]))
	g.cutWhileWriting(stale...)
	return scene{disabled: names(others)}
}

// splitBrain makes an isolated node Primary. Both sides take writes until all hosts lose power.
func (g *galera) splitBrain() scene {
	isolated, others := g.divide(1)
	require.NoError(g, g.cluster.Partition(g.ctx, isolated...))
	require.NoError(g, g.awaitService(others))
	require.True(g, g.await(time.Minute, func() bool { return !g.isServing(g.ctx, isolated[0]) }), "the isolated node keeps its quorum")

	g.on(isolated[0], g.besideServer(resetQuorum))
	g.load(isolated...)
	g.cutWhileWriting(others...)
	return scene{disabled: names(g.members)}
}

// damagedNewest returns an outage that damages the only node with the last writes.
func damagedNewest(damage string) func(*galera) scene {
	return func(g *galera) scene {
		newest, others := g.divide(1)
		g.stop(others...)
		g.load(newest...)
		g.kill(newest...)
		g.on(newest[0], "cd "+g.dataDir()+" && "+damage)
		return scene{}
	}
}

// damagedDonor leaves two nodes that need an SST, and damages a page of an idle table on the third.
func (g *galera) damagedDonor() scene {
	newest, others := g.divide(1)
	g.exec(newest[0], "USE shop; CREATE TABLE idle (id INT PRIMARY KEY, note TEXT); INSERT INTO idle SELECT seq, MD5(seq) FROM seq_1_to_9000")
	g.load(g.members...)
	g.stop(others...)
	g.load(newest...)
	g.wrapCaches(newest[0])
	g.stop(newest...)

	// A server that preloads the page would log the damage at its start.
	g.on(newest[0], "cd "+g.dataDir()+" && rm -f ib_buffer_pool && printf damage | dd of=shop/idle.ibd bs=1 seek=200000 conv=notrunc")
	require.Equal(g, len(others), g.countIntactCopies())
	return scene{disabled: names(g.members)}
}

// countIntactCopies counts the files of that table which innochecksum accepts, also in renamed directories.
// An aborted transfer leaves a shorter file. A running server locks its files, so a copy is checked.
func (l *life) countIntactCopies() (count int) {
	const check = `find /var/lib -name idle.ibd -size +500k | while read -r file; do
		cp "$file" /tmp/copy.ibd && innochecksum /tmp/copy.ibd >/dev/null 2>&1 && echo; done | wc -l`
	for _, h := range l.members {
		count += l.numberFrom(h, check)
	}
	return count
}

// mistakeOnStale returns an outage in which an earlier operator has taken the stale node for the newest.
func mistakeOnStale(mistake string) func(*galera) scene {
	return func(g *galera) scene {
		stale, others := g.divide(1)
		g.stop(stale...)
		g.cutWhileWriting(others...)
		return scene{disabled: names(g.members), afterBoot: func() { g.on(g.member(stale[0].Name), "cd "+g.dataDir()+" && "+mistake) }}
	}
}
