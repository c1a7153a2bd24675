package life

// A listedOutage is one entry of the race. The seed draws its victims and the amount of its writes.
type listedOutage struct {
	name, family string
	site         site
	cause        func(family) scene
	isHard       bool
	hasSurvivor  bool // a server still runs, so each route gets its own repetition of the outage
}

func (o listedOutage) fullName() string { return groupName(o.isHard, o.family) + "/" + o.name }

func (o listedOutage) hard() listedOutage {
	o.isHard = true
	return o
}

func (o listedOutage) withSurvivor() listedOutage {
	o.hasSurvivor = true
	return o
}

func ofGalera(name string, s site, cause func(*galera) scene) listedOutage {
	return listedOutage{name: name, family: "galera", site: s, cause: func(f family) scene { return cause(f.(*galera)) }}
}

func ofIncus(name string, s site, cause func(*incus) scene) listedOutage {
	return listedOutage{name: name, family: "incus", site: s, cause: func(f family) scene { return cause(f.(*incus)) }}
}

// The sites of the race.
var (
	debianSite    = site{debianUnit, startsAtBoot, binlogElsewhere, byMariabackup}
	manualSite    = site{debianUnit, startsByHand, noBinlog, byRsync}
	redHatSite    = site{redHatUnit, startsByHand, binlogInData, byRsync, passwordAccess}
	containerSite = site{inContainer, startsAtBoot, noBinlog, byMariabackup, passwordAccess}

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

	ofGalera("stale-bootstrap-serving", debianSite, (*galera).staleBootstrap).hard(),
	ofGalera("stale-bootstrap-down", redHatSite, (*galera).staleBootstrap).hard(),
	ofGalera("split-brain-debian", manualSite, (*galera).splitBrain).hard(),
	ofGalera("split-brain-docker", containerSite, (*galera).splitBrain).hard(),
	ofGalera("damaged-newest-table", manualSite, damagedNewest("rm shop/products.ibd")).hard(),
	ofGalera("damaged-newest-ibdata", redHatSite, damagedNewest("truncate --size 1M ibdata1")).hard(),
	ofIncus("incus6-torn-segment", incus6Server, (*incus).tornSegment).hard(),
	ofIncus("incus7-torn-segment", incus7Server, (*incus).tornSegment).hard(),
	ofIncus("incus6-past-last-snapshot", incus6Server, (*incus).pastLastSnapshot).hard(),
	ofIncus("incus7-past-last-snapshot", incus7Server, (*incus).pastLastSnapshot).hard(),
}
