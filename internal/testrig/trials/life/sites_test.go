//go:build trials

package life

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// A trait is one value of a dimension in which sites differ.
type trait string

const (
	noBinlog        trait = "no binary log"
	binlogInData    trait = "binary log in the data directory"
	binlogElsewhere trait = "binary log elsewhere"

	debianUnit  trait = "Debian's unit"
	redHatUnit  trait = "Red Hat's unit"
	inContainer trait = "container"

	startsAtBoot trait = "started at boot"
	startsByHand trait = "started by hand"

	byRsync       trait = "rsync"
	byMariabackup trait = "mariabackup"

	socketAccess   trait = "socket"
	passwordAccess trait = "password"
	tlsAccess      trait = "TLS"

	onlyInnoDB trait = "InnoDB"
	mixedData  trait = "sequences and MyISAM"
	largeData  trait = "above the compared size"

	idleClients trait = "idle clients"
	busyClients trait = "writing clients"

	byPackage           trait = "the package's settings"
	byKolla             trait = "kolla-ansible's settings"
	byOpenStackAnsible  trait = "openstack-ansible's settings"
	byMariaDBOperator   trait = "mariadb-operator's settings"
	byOpenStackOperator trait = "the OpenStack operator's settings"
	byBitnamiChart      trait = "the Bitnami chart's settings"

	losesPageCache trait = "hosts that lose their page cache"

	// Only the power cuts have these.
	encrypted         trait = "encryption"
	noUndoTablespaces trait = "no undo tablespaces"
	withArbitrator    trait = "garbd as the third member"
	withReplica       trait = "an asynchronous replica"

	// Only the race has these.
	incus6     trait = "Incus 6"
	incus7     trait = "Incus 7"
	standalone trait = "one server"
)

// dimensions are those of which each pair of values occurs among the sites.
var dimensions = [][]trait{
	{noBinlog, binlogInData, binlogElsewhere},
	{debianUnit, redHatUnit, inContainer},
	{startsAtBoot, startsByHand},
	{byRsync, byMariabackup},
	{socketAccess, passwordAccess, tlsAccess},
	{onlyInnoDB, mixedData, largeData},
	{idleClients, busyClients},
}

// deployers take turns. Pairs with them too would take 18 sites.
var deployers = []trait{byPackage, byKolla, byOpenStackAnsible, byMariaDBOperator, byOpenStackOperator, byBitnamiChart}

const siteCount = 12

// A site has at most one trait of each dimension, and of the deployers.
type site []trait

func (s site) has(t trait) bool { return slices.Contains(s, t) }

func (s site) String() string {
	return strings.Join(lists.Map(s, func(t trait) string { return string(t) }), ", ")
}

// drawSites returns siteCount sites in which each pair of traits occurs.
func drawSites(seed uint64) []site {
	random := rand.New(rand.NewPCG(seed, 2))

	// The traits of a dimension are equally frequent, and stay so when two sites exchange theirs.
	sites := make([]site, siteCount)
	for _, traits := range dimensions {
		for i, t := range shuffled(random, slices.Repeat(traits, siteCount/len(traits))) {
			sites[i] = append(sites[i], t)
		}
	}

	// An occasional exchange for the worse leads out of a dead end.
	for missing := missingPairs(sites); missing > 0; {
		a, b, d := sites[random.IntN(siteCount)], sites[random.IntN(siteCount)], random.IntN(len(dimensions))
		a[d], b[d] = b[d], a[d]
		if now := missingPairs(sites); now <= missing || random.IntN(200) == 0 {
			missing = now
		} else {
			a[d], b[d] = b[d], a[d]
		}
	}

	for i := range sites {
		sites[i] = append(sites[i], deployers[i%len(deployers)])
	}
	return sites
}

func missingPairs(sites []site) (count int) {
	for i := range dimensions {
		for j := range i {
			seen := map[[2]trait]bool{}
			for _, s := range sites {
				seen[[2]trait{s[i], s[j]}] = true
			}
			count += len(dimensions[i])*len(dimensions[j]) - len(seen)
		}
	}
	return count
}

func TestSitesHaveEachPair(t *testing.T) {
	for seed := range uint64(5) {
		t.Run(fmt.Sprint("draw ", seed), func(t *testing.T) {
			sites := drawSites(seed)
			require.Len(t, sites, siteCount)
			assert.Equal(t, sites, drawSites(seed))
			occurs := func(a, b trait) bool {
				return slices.ContainsFunc(sites, func(s site) bool { return s.has(a) && s.has(b) })
			}

			for i, traits := range dimensions {
				for _, a := range traits {
					for _, b := range slices.Concat(dimensions[:i]...) {
						assert.True(t, occurs(a, b), "%s with %s", a, b)
					}
				}
			}
			for _, deployer := range deployers {
				assert.True(t, occurs(deployer, deployer), deployer)
			}
		})
	}
}
