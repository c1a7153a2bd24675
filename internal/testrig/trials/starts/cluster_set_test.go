//go:build trials

package starts

import "time"

const clientPort = "option '[client]' host=127.0.0.1 port=3307"

// mariaDBClusterSet are faults of the donor and of all nodes, and those after which the server starts but is no working member.
var mariaDBClusterSet = []fault{
	{
		name: "client-port-wrong-on-all", evidence: `127\.0\.0\.1`,
		inject: forceBackupSST + "; " + clientPort, injectPeers: clientPort, undoPeers: "reset_settings",
	},
	{
		name: "cluster-address-empty", ids: "bootstrap-refused", evidence: "wsrep_cluster_address",
		inject: "option wsrep_cluster_address=gcomm://",
	},
	{
		name: "replication-switched-off", evidence: "without replication",
		inject: "option wsrep_provider=none",
	},
	{
		name: "readiness-never-reaches-systemd", ids: "start-timeout", evidence: "systemd", hangsAfter: 30 * time.Second,
		inject: "chmod 700 /run/systemd/notify", undo: "chmod 777 /run/systemd/notify", endsCluster: true,
	},
}
