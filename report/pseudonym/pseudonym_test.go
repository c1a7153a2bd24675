package pseudonym

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

func TestSafeTextStays(t *testing.T) {
	table := NewTable(nil)
	for _, name := range []string{"mysql", "galera", "node", "s", "cache"} {
		table.AddName(name)
	}
	for _, text := range []string{
		"var/lib/mysql/ibdata1", "galera.cache", "ib_logfile0", "undo001", "#innodb_redo/#ib_redo12_tmp", "GRA_1_234_v2.log", "mysql/wsrep_cluster.ibd",
		"FTS_0000000000000123_00000000000001b4_INDEX_1.ibd", "snapshot-1-1024-1234567.meta", "galera/3", "sed -i 's/a/b/'", "mariadb@bootstrap.service",
		"2026-01-02T03:04:05.123Z 0 [ERROR] WSREP: failed to open gcomm backend connection: 110 (Connection timed out)",
		"6f1c2f0e-c6a1-11f0-9d3c-2b1f5a3f7a11:-1", "10.11.19-MariaDB-0+deb12u1", "0.0.0.0:4567 [::]:3306 127.0.0.1", "gcache.size=128M", "ibdata1@4096+4",
	} {
		assert.Equal(t, text, table.Text(text))
	}
}

func TestUnknownTokensGo(t *testing.T) {
	for text, hidden := range map[string]string{
		"Failed to resolve tcp://zq1.bank.test:4567": "zq", "db7.err": "db7", "`app`.`löhne` is corrupted": "hne", "./app/l@0lhne.ibd": "hne",
		"./app/@8868@8868.ibd": "8868", "orders_zq": "orders", "ip-10-20-30-40": "30-40", "from 10.20.30.40.": "30.40", "[fd00::12]:4567": "fd00",
		"::ffff:10.20.30.40": "30.40", "host cafe01": "cafe", "bad \xff\xfe": "\xff", "wsrep_zq": "zq",
	} {
		table := NewTable(nil)
		got := table.Text(text)
		assert.NotContains(t, got, hidden, text)
		assert.Equal(t, got, table.Text(got), "a pseudonym stays")
	}
}

func TestOrdinaryWordsAsNames(t *testing.T) {
	table := NewTable(nil)
	table.AddDatabase("app")
	table.AddTable("service")
	table.AddTable("sessions")
	table.AddPath("/home/expired")
	assert.Equal(t, "Stop the service: sessions have expired (expired)", table.Text("Stop the service: sessions have expired (expired)"))
	assert.Equal(t, "mariadb.service", table.Text("mariadb.service"))
	for _, text := range []string{"app/service.ibd", "Table `app`.`service` is", "sessions", "table 'sessions'", "/home/expired/x"} {
		assert.NotRegexp(t, "service|sessions|expired", table.Text(text))
	}
	assert.Equal(t, table.Text("app/service.ibd"), table.Text("app")+"/"+table.TableOf("app", "service")+".ibd")
}

func TestRelationsSurvive(t *testing.T) {
	hide := NewTable([]byte("k")).Text
	other := NewTable([]byte("k"))
	other.Text("something else first")
	assert.Equal(t, hide("zq-bin.000001"), other.Text("zq")+"-bin.000001", "on another host")
	assert.NotEqual(t, hide("zq"), NewTable(nil).Text("zq"))
	assert.Less(t, hide("zq1"), hide("zq2"))
	assert.NotEqual(t, hide("Zq"), hide("zq"))
	assert.Equal(t, strings.ToLower(hide("Zq")), hide("zq"))
	for _, name := range []string{"löhne", "pay-roll", "заказы", "a b表"} {
		assert.Equal(t, frm.FileName(hide(name)), hide(frm.FileName(name)))
	}
	subnet := netip.MustParsePrefix(hide("10.1.2.0/24"))
	assert.True(t, subnet.Contains(netip.MustParseAddr(hide("10.1.2.77"))))
	assert.False(t, subnet.Contains(netip.MustParseAddr(hide("10.1.3.77"))))
}

func FuzzText(f *testing.F) {
	f.Add("./a/l@0lhne#P#p0.ibd [fe80::1%eth0] 1-2-3-4")
	f.Fuzz(func(t *testing.T, text string) {
		assert.NotContains(t, NewTable(nil).Text(text+" zqmarker "+text), "zqmarker")
	})
}

func TestOwnWordsNeedNoVocabulary(t *testing.T) {
	table := NewTable(nil)
	evidence := table.Text("host zanzibar")
	table.AddOwnWords([]string{"Quuxify the zanzibar"})
	assert.Equal(t, "Quuxify the "+evidence, table.Text("Quuxify the host zanzibar"))
	assert.NotContains(t, table.Text("Quuxify the timbuktu"), "timbuktu")
}

func TestReservedWordsAsNames(t *testing.T) {
	table := NewTable(nil)
	table.AddDatabase("crm")
	table.AddName("api-node-1")
	table.AddName("service")
	table.AddName("info")
	assert.Equal(t, []string{"api", "crm", "info", "service"}, table.ReservedNames())
	table.Keep([]string{"info"})
	assert.Equal(t, "info.yaml", table.Text("info.yaml"))
	for _, text := range []string{"crm", "./crm/db.opt", "table crm.t is", "declaring api-node-1 stable", "--plan continue-from-api-node-1"} {
		assert.NotRegexp(t, "crm|api", table.Text(text))
	}
	redacted := "Stop the service on " + table.Text("service") + ", then start " + table.Text("service")
	table.AddOwnWords([]string{redacted})
	assert.Equal(t, redacted, table.Prose("Stop the service on service, then start service"))
}
