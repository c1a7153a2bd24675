//go:build trials

package backups

// A program is a backup job of a Debian package. All use the account backup.
type program struct {
	name, folder string
	command      string // of one night; NIGHT has its number
}

var programs = []program{
	{"automysqlbackup", "/var/lib/automysqlbackup", "/etc/cron.daily/automysqlbackup"},
	{"backupninja", "/var/backups/mysql", "backupninja --now"},
	{"backup-manager", "/var/archives", "backup-manager"},
	{"rsnapshot", "/var/cache/rsnapshot", "if [ $((NIGHT % 3)) = 2 ]; then rsnapshot beta; fi; rsnapshot alpha"},
	{"mydumper", "/srv/mydumper", `cd /srv/mydumper; ls | head -n -6 | xargs rm -rf; mydumper --defaults-file /etc/mysql/backup.cnf --regex '^(shop|blog)\.'`},
}

var programPackages = []string{
	"systemd-sysv", "iproute2", "mariadb-server", "faketime", "bzip2",
	"automysqlbackup", "backupninja", "backup-manager", "rsnapshot", "mydumper", "restic", "borgbackup",
}

var programFiles = map[string]string{
	"/etc/mysql/backup.cnf":  "[client]\nuser = backup\npassword = secret\nsocket = /run/mysqld/mysqld.sock\n",
	"/etc/backup.d/20.mysql": "databases = all\nsqldump = yes\nconfigfile = /etc/mysql/backup.cnf\n",
	// Like many such scripts, it hides the status of the dump from rsnapshot.
	"/usr/local/bin/dump-databases": "#!/bin/sh\nmariadb-dump --defaults-file=/etc/mysql/backup.cnf --all-databases > all.sql\nchmod 600 all.sql\n",
}

// configurePrograms changes only the accounts and the methods. It turns off the upload and the burning of backup-manager, which are on by default.
const configurePrograms = `set -e
chmod 600 /etc/backup.d/20.mysql; chmod 700 /etc/backup.d
sed -i 's|/etc/mysql/debian.cnf|/etc/mysql/backup.cnf|' /etc/default/automysqlbackup
printf 'USERNAME=backup\nPASSWORD=secret\n' >> /etc/default/automysqlbackup
printf 'export %s\n' 'BM_ARCHIVE_METHOD="tarball mysql"' BM_UPLOAD_METHOD=none BM_BURNING_METHOD=none BM_MYSQL_ADMINLOGIN=backup BM_MYSQL_ADMINPASS=secret \
	'BM_MYSQL_DBEXCLUDE="information_schema performance_schema"' >> /etc/backup-manager.conf
printf 'backup_script\t/usr/local/bin/dump-databases\tlocalhost/mysql/\n' >> /etc/rsnapshot.conf
systemctl start mariadb`

const (
	programSchema = `DROP DATABASE IF EXISTS shop; DROP DATABASE IF EXISTS blog; CREATE DATABASE shop; CREATE DATABASE blog; USE shop;
		CREATE TABLE orders (id SERIAL, body TEXT); INSERT INTO orders (body) SELECT SHA2(seq, 256) FROM seq_1_to_8000;
		CREATE TABLE sessions (id SERIAL, body TEXT); CREATE TABLE carts (id SERIAL, body TEXT);
		CREATE TABLE blog.posts (id SERIAL, body TEXT); INSERT INTO blog.posts (body) SELECT MD5(seq) FROM seq_1_to_300;`
	dailyWrites = `USE shop; INSERT INTO orders (body) SELECT SHA2(RAND(), 256) FROM seq_1_to_40;
		INSERT INTO sessions (body) SELECT MD5(RAND()) FROM seq_1_to_300; INSERT INTO carts (body) SELECT MD5(RAND()) FROM seq_1_to_60;`
	cleanup = "TRUNCATE shop.sessions; DELETE FROM shop.carts ORDER BY id LIMIT 200;"

	account        = "CREATE OR REPLACE USER backup@localhost IDENTIFIED BY 'secret';"
	healthyAccount = account + "GRANT ALL ON *.* TO backup@localhost;"
)

// A jobFault lasts for some nights, and is then repaired.
type jobFault struct {
	name    string
	account string // the statements that set it up
	before  string // starts the script of each job
}

var jobFaults = []jobFault{
	{"wrong-password", healthyAccount + "ALTER USER backup@localhost IDENTIFIED BY 'other';", ""},
	{"lost-privilege", account + "GRANT RELOAD, PROCESS, BINLOG MONITOR, SLAVE MONITOR ON *.* TO backup@localhost;" +
		"GRANT ALL ON shop.* TO backup@localhost; GRANT ALL ON mysql.* TO backup@localhost; GRANT ALL ON sys.* TO backup@localhost;", ""},
	// Unlike a full disk, this limit is not lifted by the job's own cleanup.
	{"failed-writes", healthyAccount, "trap '' XFSZ; ulimit -f 100;"},
	{"not-started", healthyAccount, "exit;"},
}
