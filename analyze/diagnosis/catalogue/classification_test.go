package catalogue_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// TestClassification: lines that resemble those of another section get their own answer, and
// no line that may report a loss is called safe.
func TestClassification(t *testing.T) {
	const (
		note    = "2026-03-01  4:05:06 0 [Note] "
		warning = "2026-03-01  4:05:06 0 [Warning] "
		failure = "2026-03-01  4:05:06 0 [ERROR] "
		searchd = "[Sun Mar  1 04:05:06.123 2026] [812] WARNING: "
		incus   = "incusd[812]: "
		wesql   = "[2026-03-01 04:05:06.123456] [ERROR] Server 1 : "

		bitnami = "Bitnami's image refuses to bootstrap"

		safe, notSafe = true, false
	)
	tests := []struct {
		line, title string
		isSafe      bool
	}{
		{"BF-BF X lock conflict,mode: 1027 supremum: 0", "Two replicated transactions conflict on a lock", notSafe},
		{note + "WSREP: MDL BF-BF conflict", "Two replicated transactions conflict on a lock", notSafe},
		{note + "InnoDB: WSREP: BF lock wait long for trx:0x1f4 query: DELETE FROM t", "A replicated transaction waits for a lock", notSafe},
		{"ERROR 1213 (40001): Deadlock found when trying to get lock; try restarting transaction", "A transaction lost a conflict and was rolled back; this is normal", safe},
		{failure + "Slave SQL: Could not execute Update_rows_v1 event on table shop.t; Deadlock found when trying to get lock", "The node is inconsistent with the cluster", notSafe},
		{"| wsrep_local_state_comment | Inconsistent |", "The node is inconsistent with the cluster", notSafe},
		{note + "WSREP: Member 0(db1) initiates vote on 1f79:22,8a3c: Unknown table 'shop.t'", "A statement failed on this node", notSafe},
		{failure + "WSREP: Commit failed. Trx: source: 1f79", "This node could not complete a replicated transaction", notSafe},
		{failure + "WSREP: Corrupt buffer header: addr: 0x7f", "The gcache is damaged", notSafe},
		{warning + "WSREP: checksum failed, hdr: len=12 has_crc32=0", "A network message is damaged or not from Galera", notSafe},
		{warning + "WSREP: View recovered from stable storage was empty.", "The stored cluster view is empty", notSafe},
		{warning + "WSREP: Could not open state file for reading: '/var/lib/mysql//grastate.dat'", "There is no grastate.dat", notSafe},
		{note + "WSREP: Recovered position: 1f79aa02-1111-11f1-8899-a1b2c3d4e5f6:-1", "InnoDB has no cluster position", notSafe},
		{note + "WSREP: Passing config to GCS: pc.ignore_quorum = false; pc.ignore_sb = false; pc.npvo = false", "A note of the server, not an error", notSafe},
		{note + "WSREP: Passing config to GCS: pc.ignore_quorum = false; pc.ignore_sb = true; pc.npvo = false", "The node is configured to continue without quorum", notSafe},
		{"| wsrep_cluster_size | 1 |", "The cluster has one node", notSafe},
		{"| wsrep_cluster_size | 11 |", "", notSafe},
		{"| wsrep_connected | ON |", "The node is connected, with or without quorum", notSafe},
		{note + "WSREP: Received SELF-LEAVE. Closing connection.", "Replication is being switched off", safe},
		{failure + "WSREP: wsrep::init() failed: 7, must shutdown", "Replication could not be initialized; the reason is above", notSafe},
		{warning + "WSREP: the moon is full", "The server reports a warning", notSafe},

		{"Could not open required defaults file: /etc/mysql/my.cnf", "An option file cannot be read", safe},
		{note + "Server socket created on IP: '0.0.0.0'.", "A note at a normal start", safe},
		{failure + "WSREP: Handshake failed: certificate verify failed: certificate is not yet valid", "A TLS certificate is not valid yet", safe},
		{failure + "WSREP: Handshake failed: certificate verify failed: certificate has expired", "A TLS certificate has expired", safe},
		{"command terminated with exit code 1", "A command in a container failed", notSafe},
		{"command terminated with exit code 137", "The server was killed by the system", notSafe},
		{"systemd[1]: Dependency failed for MariaDB 10.11.6 database server.", "A unit that the service needs has failed", notSafe},
		{"ERROR 2006 (HY000): MySQL server has gone away", "A client lost its connection to the server", notSafe},
		{failure + "Recovery failed! You must enable all engines that were enabled at the moment of the crash", "A storage engine is missing for crash recovery", safe},
		{failure + "Plugin 'Aria' init function returned error.", "Aria does not start; the reason is above", notSafe},
		{failure + "mariadbd: Aria engine: Undo phase failed", "The Aria log is damaged", notSafe},
		{"mariadbd: Can't change dir to '/data/mysql/' (Errcode: 2 \"No such file or directory\")", "The data directory does not exist", notSafe},
		{failure + "mariadbd: The table 'sessions' is full", "A table cannot grow", notSafe},
		{failure + "InnoDB: Write to file ./ibdata1 failed at offset 0, 16384 bytes should have been written, only 0 were written. Operating system error number 5.", "The disk cannot be read or written", notSafe},
		{failure + "InnoDB: Write to file ./ibdata1 failed at offset 0, 16384 bytes should have been written, only 0 were written. Operating system error number 28.", "The disk is full", safe},
		{failure + "InnoDB: Set innodb_force_recovery=1 to ignore this and to permanently lose all changes to the tablespace.", "An InnoDB file is missing or cannot be opened", notSafe},
		{failure + "InnoDB: innodb_page_size=65536 requires innodb_buffer_pool_size >= 20 MiB current 8 MiB", "A setting is invalid or does not match the files", safe},
		{failure + "[FATAL] InnoDB: Semaphore wait has lasted > 600 seconds.", "InnoDB hung and aborted the server", notSafe},
		{"WSREP_SST: [ERROR] SST disabled due to danger of data loss. Verify data and bootstrap the cluster", "An SST was blocked to protect this node", notSafe},
		{"WSREP_SST: [INFO] Removing the sst_in_progress file", "A note at a normal start", safe},
		{"The /var/lib/mysql/sleep-forever file is detected, node is going to infinity loop", "A marker file keeps the server from starting", notSafe},
		{"galera(galera)[2213]: INFO: now attempting to detect last commit version using 'mysqld_safe --wsrep-recover'", "Pacemaker works on the cluster; this is normal", safe},

		{"WSREP_SST: [ERROR] FATAL: Encryption algorithm empty from my.cnf, bailing out", "The method for the state transfer is not usable", safe},
		{"WSREP_SST: [ERROR] FATAL: Encryption algorithm empty from my.cnf, bailing out", "The method for the state transfer is not usable", safe},
		{"WSREP_SST: [ERROR] the rsync or stunnel daemon (PID: 812) terminated unexpectedly.", "The state transfer script failed", notSafe},
		{"mariadb 04:05:06.12 ERROR ==> It is not safe to bootstrap form this node ('safe_to_bootstrap=0' is set in 'grastate.dat').", bitnami, safe},
		{"If you want to force bootstrap, set the environment variable MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP=yes", bitnami, safe},
		{"mariadb 04:05:06.12 ERROR ==> The allowed values for MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP are yes or no.", "The server reports an error", notSafe},
		{"mariadb 04:05:06.12 INFO  ==> Installing database", "The image finds no database", notSafe},
		{"##########LAST_LINE:db-pxc-0:-1:##########", "Percona's operator: all nodes of the cluster crashed", safe},
		{"kubectl -n db exec db-pxc-0 -c pxc -- sh -c 'kill -s USR1 1'", "Percona's operator: all nodes of the cluster crashed", safe},
		{`{"level":"info","logger":"galera.recovery","msg":"Recovering cluster"}`, "MariaDB's operator: the Galera cluster is not healthy", notSafe},
		{"galera(db)[2213]: ERROR: the moon is full", "Pacemaker could not start the server", notSafe},
		{"galera-0 " + failure + "mariadbd: Got error: the moon is full", "The server reports an error", notSafe},
		{warning + "WSREP: Could not get exclusive lock on state file: grastate.dat: Resource temporarily unavailable", "grastate.dat cannot be locked", notSafe},
		{failure + "InnoDB: Unable to lock ./undo001 error: 37", "The server cannot use a file", notSafe},
		{warning + "WSREP: Provider does not support allowlist service v1", "The Galera library does not load", safe},
		{note + "WSREP: Provider does not support connection monitor service", "A performance setting is not available; this is harmless", safe},
		{note + "WSREP: Attempt (1) to reuse the same seqno: 22. New ptr = 0x7f", "The gcache is damaged", notSafe},
		{note + "WSREP: forgetting 1f79aa02-8899 (tcp://192.0.2.7:4567)", "Another node does not respond", safe},
		{warning + "WSREP: unknown/unsupported protocol version: 9 dropping message", "A message between the nodes was ignored; this is normal", safe},
		{"ERROR 1034 (HY000): Incorrect key file for table 'orders'; try to repair it", "Pages on the disk are damaged", notSafe},
		{failure + `Got error 180 "Index corrupted" from storage engine InnoDB`, "Pages on the disk are damaged", notSafe},
		{failure + "mysqld: Incorrect key file for table '/tmp/#sql_32c_0.MYI'; try to repair it", "An Aria or MyISAM table was not closed", notSafe},
		{failure + "mariadbd: Index for table './shop/t.MAI' is corrupt; try to repair it", "An Aria or MyISAM table was not closed", notSafe},
		{failure + "Plugin 'file_key_management' init function returned error.", "The encryption key is not available", notSafe},
		{failure + "mariadbd: unknown variable 'file_key_management_filename=/etc/mysql/keys'", "The encryption key is not available", notSafe},
		{note + "[MY-013532] [InnoDB] Using './#ib_16384_0.dblwr' for doublewrite", "InnoDB reports its progress; this is normal", safe},
		{"export MARIADB_GALERA_CLUSTER_BOOTSTRAP=no", "", notSafe},
		{"backup.sh: no free tape, bailing out", "", notSafe},
		{"E: Unable to lock directory /var/lib/apt/lists/", "", notSafe},
		{"sshd[812]: forgetting the old host key", "", notSafe},
		{"rsyslogd: queue is busy, dropping message", "", notSafe},
		{"kernel: the neighbour table of eth0 is full", "", notSafe},
		{"| innodb_page_size | 16384 |", "", notSafe},
		{"| lower_case_table_names | 0 |", "", notSafe},
		{"| pxc_strict_mode | ENFORCING |", "", notSafe},

		{incus + "new index conflicts with committed entry -> shutdown", "The leader's log conflicts with committed entries", notSafe},
		{incus + "raft_bootstrap(): io: metadata contains term 3", "The node would start as a new one", safe},
		{incus + "fsync directory: input/output error", "The disk cannot be read or written", notSafe},
		{incus + "raft_init(): io: create I/O capabilities probe file: open: permission denied", "The operating system denied an access", notSafe},
		{"microk8s: Joining cluster failed. Could not verify the identity of 192.0.2.7", "Joining or leaving the cluster failed", notSafe},
		{incus + `level=warning msg="the moon is full"`, "The program reports a warning", notSafe},

		{searchd + "unable to write to binlog: write error", "The transaction log cannot be written", notSafe},
		{searchd + "replication parse apply - out of buffer read 8+90 of 64", "A change could not be replicated or applied", notSafe},
		{searchd + "replication connection failed: 7 'error in node state, must reinit'", "searchd could not connect to its cluster; the reason is above", notSafe},
		{searchd + "access file(/var/lib/manticore/gvwstate.dat) failed(No such file or directory)", "There is no saved view; this is normal", safe},
		{searchd + "Detected wrong count of indexed documents: 9 in meta vs 7 actually", "searchd corrected a table's document count", notSafe},
		{searchd + "directory is not empty: /var/lib/manticore/goods", "A new table's directory already holds files", safe},

		{wesql + "receive logs from different leader. old(2),new(3), term(4),msg.term(4)", "Two leaders claim the same term", notSafe},
		{wesql + "Fail to start libeasy service, error(-1).", "The Raft service does not start", safe},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			found := catalogue.Find(tt.line)
			if tt.title == "" {
				assert.Empty(t, found)
				return
			}
			require.Len(t, found, 1)
			assert.Equal(t, tt.title, found[0].Title)
			assert.Equal(t, tt.isSafe, strings.HasPrefix(found[0].Data, "safe"), found[0].Data)
		})
	}
}
