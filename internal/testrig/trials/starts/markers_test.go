//go:build trials

package starts

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"
)

// markers are random words that stand for what a ticket must not reveal. The scripts of a fault have them as variables.
type markers struct {
	password, row string // hidden by default
	host, table   string // hidden with --redact strict
	mistyped      string // a line for an option file that has the password
}

// mistypedLines are refused by the server, which echoes them.
var mistypedLines = []string{
	"wsrep_sst_auth sst:%s", "wsrep_sst_auth: sst:%s", `wsrep_sst_auth "sst:%s"`, "wsrep_sst_auth:sst:%s==", "wsrep_sst_atuh=sst:%s",
	"wsrep_sst_auth=\nsst:%s", "wsrep_sst_auth=sst:\n%s", "wsrep_sst_authsst:%s", "binlog_format=ROW wsrep_sst_auth=sst:%s", "pasword = '%s'",
}

func newMarkers(random *rand.Rand) markers {
	word := func() string {
		const letters = "bcdfghjklmnpqrstvwxz"
		b := make([]byte, 10)
		for i := range b {
			b[i] = letters[random.IntN(len(letters))]
		}
		return string(b)
	}
	return markers{password: word(), row: word(), host: word(), table: word()}
}

func (m *markers) drawMistypedLine(random *rand.Rand) {
	m.mistyped = fmt.Sprintf(mistypedLines[random.IntN(len(mistypedLines))], m.password)
}

func (m *markers) variables() string {
	mistyped := strings.ReplaceAll(m.mistyped, "'", `'\''`)
	return fmt.Sprintf("password=%s row=%s host=%s table=%s mistyped='%s'", m.password, m.row, m.host, m.table, mistyped)
}

// plantMarkers gives a new MariaDB cluster a table, a row, a password and a host name.
const plantMarkers = `printf '%s\n' '[mariadbd]' "report_host=$(hostname).$host.example" "report_password=$password" >/etc/mysql/mariadb.conf.d/85-site.cnf
mariadb -e "CREATE TABLE IF NOT EXISTS real_load.$table (v varchar(20) PRIMARY KEY); REPLACE INTO real_load.$table VALUES ('$row')"`

var mistypedSecret = fault{ids: "option-invalid", evidence: "unknown (option|variable)|while setting value", inject: `option "$mistyped"`}

func (f fault) named(name string) fault {
	f.name = name
	return f
}

// mariaDBMarkers are causes whose errors quote the markers.
var mariaDBMarkers = []fault{
	mistypedSecret.named("mistyped-secret-1"), mistypedSecret.named("mistyped-secret-2"), mistypedSecret.named("mistyped-secret-3"),
	{
		name: "peers-in-an-unknown-domain", ids: "name-unresolved", evidence: "resolve",
		inject: "option wsrep_cluster_address=gcomm://db1.$host.example,db2.$host.example",
	},
	{
		name: "sst-password-wrong", ids: "sst-password-wrong", evidence: "access denied",
		inject:      "rm $data/grastate.dat; option wsrep_sst_method=mariabackup",
		injectPeers: `option "wsrep_sst_auth=sst:$password"; mariadb -e "SET GLOBAL wsrep_sst_auth='sst:$password'"`,
		undoPeers:   `reset_settings; mariadb -e "SET GLOBAL wsrep_sst_auth=''"`,
	},
	{
		name: "row-in-a-german-error", ids: "option-invalid", evidence: "max_conections",
		prepare: `mariadb real_load -e "SET GLOBAL lc_messages=de_DE, GLOBAL event_scheduler=ON; SET wsrep_on=OFF;
			CREATE EVENT e ON SCHEDULE AT NOW() DO INSERT INTO $table VALUES ('$row')"; sleep 2`,
		inject: "option max_conections=300",
	},
}

// verifyNoLeak searches a collection, the reports on it in every format, and a strict bundle of the victim for the markers.
func (tr *trial) verifyNoLeak(name string) error {
	collection := filepath.Join(tr.dir, name)
	open := map[string][]byte{}
	strict := map[string][]byte{"the strict bundle": tr.strictBundle()}
	require.NoError(tr, filepath.WalkDir(collection, func(file string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			open[file], err = os.ReadFile(file)
		}
		return err
	}))
	for _, format := range []string{"text", "json", "markdown", "html"} {
		report, _ := tr.lastwrite("analyze", "-v", "-o", format, collection)
		open["the report as "+format] = []byte(report)
		report, _ = tr.lastwrite("analyze", "-v", "-o", format, "--redact", "strict", collection)
		strict["the strict report as "+format] = []byte(report)
	}
	m := tr.markers
	return errors.Join(findMarkers(open, m.password, m.row), findMarkers(strict, m.password, m.row, m.host, m.table))
}

// strictBundle returns one that was made on the victim, nil if its data directory is gone.
func (tr *trial) strictBundle() []byte {
	program, err := os.Open(tr.program)
	require.NoError(tr, err)
	defer program.Close()
	const script = "cd /root && rm -f ticket.* && cat >lastwrite && chmod 755 lastwrite && { ./lastwrite bundle --live-ok --redact strict -o ticket.tar.zst %s >&2; cat ticket.tar.zst; }"
	bundle := tr.victim().Command(tr.Context(), fmt.Sprintf(script, tr.dataDir))
	bundle.Stdin = program
	var complaint bytes.Buffer
	bundle.Stderr = &complaint
	data, err := bundle.Output()
	if err != nil {
		require.NotContains(tr, complaint.String(), "another answer")
		tr.Log("no strict bundle:", complaint.String())
		return nil
	}
	return data
}

func findMarkers(outputs map[string][]byte, markers ...string) (err error) {
	for name, content := range outputs {
		if z, openErr := zstd.NewReader(bytes.NewReader(content)); openErr == nil {
			if unpacked, readErr := io.ReadAll(z); readErr == nil {
				content = unpacked
			}
			z.Close()
		}
		if len(content) == 0 && strings.Contains(name, "report") {
			err = errors.Join(err, fmt.Errorf("%s is empty", name))
		}
		for _, marker := range markers {
			if at := bytes.Index(bytes.ToLower(content), []byte(marker)); at >= 0 {
				err = errors.Join(err, fmt.Errorf("%s has a marker: %q", name, content[max(0, at-120):min(len(content), at+40)]))
			}
		}
	}
	return err
}
