//go:build trials

package life

// A category is a set of outages that are counted together.
type category string

const (
	ordinary category = "ordinary"
	mishap   category = "mishap" // an ordinary outage, with a lost page cache or an operator's mistake
	hard     category = "hard"
	donor    category = "donor" // the only donor has a damaged page, which no start repairs
)

// A listedOutage is one entry of the race. The seed draws its victims and the amount of its writes.
type listedOutage struct {
	name, family string
	site         site
	cause        func(family) scene
	category     category
	hasSurvivor  bool // a server still runs, so each route gets its own repetition of the outage
}

func (o listedOutage) fullName() string { return groupName(o.category, o.family) + "/" + o.name }

func (o listedOutage) as(c category) listedOutage {
	o.category = c
	return o
}

func (o listedOutage) withSurvivor() listedOutage {
	o.hasSurvivor = true
	return o
}

func ofGalera(name string, s site, cause func(*galera) scene) listedOutage {
	return listedOutage{name: name, family: "galera", site: s, category: ordinary, cause: func(f family) scene { return cause(f.(*galera)) }}
}

func ofIncus(name string, s site, cause func(*incus) scene) listedOutage {
	return listedOutage{name: name, family: "incus", site: s, category: ordinary, cause: func(f family) scene { return cause(f.(*incus)) }}
}

// The sites of the race.
var (
	debianSite    = site{debianUnit, startsAtBoot, binlogElsewhere, byMariabackup}
	manualSite    = site{debianUnit, startsByHand, noBinlog, byRsync}
	redHatSite    = site{redHatUnit, startsByHand, binlogInData, byRsync, passwordAccess}
	containerSite = site{inContainer, startsAtBoot, noBinlog, byMariabackup, passwordAccess}
	volatileSite  = site{debianUnit, startsAtBoot, noBinlog, byRsync, losesPageCache}

	incus6Cluster = site{incus6, startsAtBoot}
	incus7Cluster = site{incus7, startsAtBoot}
	incus6Server  = site{incus6, startsAtBoot, standalone}
	incus7Server  = site{incus7, startsAtBoot, standalone}
)

var listedOutages = []listedOutage{
	ofGalera("debian-host-stays-off", debianSite, (*galera).hostStaysOff),
	ofGalera("debian-staggered-cuts", debianSite, (*galera).staggeredCuts),
	ofGalera("debian-clean-reboot", debianSite, (*galera).cleanReboot),
	ofGalera("debian-lost-quorum", debianSite, (*galera).lostQuorum).withSurvivor(),
	ofGalera("debian-all-killed", manualSite, (*galera).allKilled),
	ofGalera("debian-tight-disk", manualSite, (*galera).staleOnTightDisk),
	ofGalera("redhat-all-killed", redHatSite, (*galera).allKilled),
	ofGalera("redhat-maintenance", redHatSite, (*galera).cutInMaintenance),
	ofGalera("docker-host-stays-off", containerSite, (*galera).hostStaysOff),
	ofGalera("docker-staggered-cuts", containerSite, (*galera).staggeredCuts),
	ofGalera("docker-clean-reboot", containerSite, (*galera).cleanReboot),
	ofGalera("docker-all-killed", containerSite, (*galera).allKilled),

	ofIncus("incus6-staggered-kills", incus6Cluster, (*incus).staggeredKills),
	ofIncus("incus6-two-stay-off", incus6Cluster, (*incus).twoStayOff),
	ofIncus("incus6-lost-quorum", incus6Cluster, (*incus).twoStayOff).withSurvivor(),
	ofIncus("incus6-new-addresses", incus6Cluster, (*incus).newAddresses),
	ofIncus("incus7-staggered-kills", incus7Cluster, (*incus).staggeredKills),
	ofIncus("incus7-two-stay-off", incus7Cluster, (*incus).twoStayOff),
	ofIncus("incus7-lost-quorum", incus7Cluster, (*incus).twoStayOff).withSurvivor(),
	ofIncus("incus7-new-addresses", incus7Cluster, (*incus).newAddresses),

	ofGalera("stale-bootstrap-serving", debianSite, (*galera).staleBootstrap).as(hard),
	ofGalera("stale-bootstrap-down", redHatSite, (*galera).staleBootstrap).as(hard),
	ofGalera("split-brain-debian", manualSite, (*galera).splitBrain).as(hard),
	ofGalera("split-brain-docker", containerSite, (*galera).splitBrain).as(hard),
	ofGalera("damaged-newest-table", manualSite, damagedNewest("rm shop/products.ibd")).as(hard),
	ofGalera("damaged-newest-ibdata", redHatSite, damagedNewest("truncate --size 1M ibdata1")).as(hard),
	ofIncus("incus6-torn-segment", incus6Server, (*incus).tornSegment).as(hard),
	ofIncus("incus7-torn-segment", incus7Server, (*incus).tornSegment).as(hard),
	ofIncus("incus6-past-last-snapshot", incus6Server, (*incus).pastLastSnapshot).as(hard),
	ofIncus("incus7-past-last-snapshot", incus7Server, (*incus).pastLastSnapshot).as(hard),

	ofGalera("unsynced-staggered-cuts", volatileSite, (*galera).staggeredCuts).as(mishap),
	ofGalera("unsynced-host-stays-off", volatileSite, (*galera).hostStaysOff).as(mishap),
	ofIncus("unsynced-incus", site{incus6, startsAtBoot, losesPageCache}, (*incus).staggeredKills).as(mishap),
	ofGalera("refused-bootstrap", manualSite, mistakeOnStale("! galera_new_cluster")).as(mishap),
	ofGalera("flag-on-wrong-host", redHatSite, mistakeOnStale("sed -i '/^safe_to_bootstrap/s/0/1/' grastate.dat")).as(mishap),
	ofGalera("deleted-state-file", containerSite, mistakeOnStale("rm grastate.dat")).as(mishap),

	ofGalera("damaged-donor-rsync", manualSite, (*galera).damagedDonor).as(donor),
	ofGalera("damaged-donor-mariabackup", debianSite, (*galera).damagedDonor).as(donor),
}
