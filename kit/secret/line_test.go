package secret_test

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/secret"
)

const header = "2026-01-02 03:04:05 0 [ERROR] "

func TestLinesLoseSecretsAndRows(t *testing.T) {
	for line, stays := range map[string]string{
		"mariadbd: unknown option '--wsrep_sst_auth sst:Zq7x'":                                        "unknown option '--wsrep_sst_auth ",
		"mariadbd: unknown option '--wsrep_sst_auth: sst:Zq7x'":                                       "wsrep_sst_auth",
		"mariadbd: unknown option '--wsrep_sst_authsst:Zq7x'":                                         "wsrep_sst_auth",
		"mariadbd: unknown option '--wsrep_sst_auth-Zq7x'":                                            "wsrep_sst_auth",
		"mariadbd: unknown option '--passwordzq7x'":                                                   "unknown option",
		"mariadbd: unknown option '--sst:Zq7x'":                                                       "unknown option",
		"mariadbd: unknown option '--zq7x'":                                                           "unknown option",
		"mariadbd: unknown variable 'Zq7x=='":                                                         "unknown variable",
		"mariadbd: unknown variable 'wsrep_sst_auth sst:Zq7x=Zq7x'":                                   "wsrep_sst_auth",
		"mariadbd: unknown variable 'wsrep_sst_atuh=sst:it's Zq7x'":                                   "wsrep_sst_atuh=",
		"mariadbd: Error while setting value 'sst:Zq7x' to 'wsrep_sst_method'":                        "to 'wsrep_sst_method'",
		"mariadbd: Too many arguments (first extra is 'Zq7x').":                                       "Too many arguments",
		"WSREP_SST: xbcrypt --encrypt-algo=AES256 --encrypt-key=Zq7x failed":                          "--encrypt-algo=AES256",
		"WSREP_SST: mariadb-backup --pasword=Zq7x --target-dir=/tmp/x":                                "--target-dir=/tmp/x",
		"WSREP: wsrep_sst_auth=sst:ab;Zq7x":                                                           "wsrep_sst_auth=",
		"WSREP: socket.ssl_password = ab Zq7x; socket.ssl = YES":                                      "; socket.ssl = YES",
		"Foreign key constraint for table 't', record 'Zq7x' would lead to a duplicate entry":         "would lead to a duplicate entry",
		"Slave SQL: on table a.b; Doppelter Eintrag 'Zq7x' für Schlüssel 'PRIMARY', Error_code: 1062": "Error_code: 1062",
		"mariadbd: Doppelter Eintrag 'O'Zq7x, 'Zq7x":                                                  "Doppelter Eintrag",
		"mariadbd: 'Zq7x' は索引 'PRIMARY' で重複しています。":                                                    "mariadbd:",
		"mariadbd: Дублирующаяся запись 'Zq7x' по ключу 'k'":                                          "mariadbd:",
		"WSREP: TO isolation failed for: 6, schema: a, sql: alter user Zq7x":                          "TO isolation failed",
		"Event Scheduler: CALL notify(1, 'Zq7x') failed":                                              "Event Scheduler",
	} {
		got := secret.RedactLine(header + line)
		assert.NotContains(t, strings.ToLower(got), "zq7x", line)
		assert.Contains(t, got, stays, line)
		assert.Equal(t, got, secret.RedactLine(got), "a bundle's lines are redacted again")
	}
}

func TestUnknownErrorsStayReadable(t *testing.T) {
	for _, line := range []string{
		"Plugin 'frobnicator' can't load: the flux capacitor isn't charged (code 88)",
		"mariadbd: unknown option '--wsrep_clustr_name'",
		"mariadbd: unknown variable 'innodb_file_format=1'",
		"mariadbd: Error while setting value '12Q' to 'innodb_buffer_pool_size'",
		"mariadbd: Kann Datei './shop/orders.frm' nicht finden",
		"Access denied for user 'zqsst'@'zqhost' (using password: YES)",
		"WSREP: Process completed with error: wsrep_sst_rsync --role 'joiner' --address 'zqhost' --datadir '/x/': 2 (No such file or directory)",
		"WSREP: (0a1b2c3d-9f8e, 'tcp://0.0.0.0:4567') connection to group 'zqcluster', peer 'zq1:,zq2:' failed",
	} {
		assert.Equal(t, header+line, secret.RedactLine(header+line))
	}
}

// TestRowsInEveryLanguage fills the server's own translations of the messages that quote a row value or a statement.
func TestRowsInEveryLanguage(t *testing.T) {
	fixtures.FullTier(t)
	files, _ := filepath.Glob("/usr/share/m*/*/errmsg.sys") // the pattern is well formed
	messagesOf := func(file string) [][]byte {
		data, err := os.ReadFile(file)
		require.NoError(t, err)
		return bytes.Split(data[bytes.Index(data, []byte("hashchk\x00")):], []byte{0})
	}
	var english [][]byte
	for _, file := range files {
		if strings.Contains(file, "english") {
			english = messagesOf(file)
		}
	}
	if english == nil {
		t.Skip("MariaDB is not installed")
	}
	quotesRow := regexp.MustCompile(`(?:Duplicate entry|, record|value:|%s near) '%`)
	verb := regexp.MustCompile(`%[-.*\d]*[a-zA-Z]+`)
	tried := 0
	for _, file := range files {
		for i, message := range messagesOf(file) {
			at := quotesRow.FindIndex(english[min(i, len(english)-1)])
			if at == nil {
				continue
			}
			value := len(verb.FindAll(english[i][:at[1]-1], -1)) // printf takes the arguments in one order
			number := -1
			line := verb.ReplaceAllStringFunc(string(message), func(string) string {
				if number++; number == value {
					return "Zq7x"
				}
				return "t1"
			})
			assert.NotContains(t, secret.RedactLine(header+"mariadbd: "+line), "Zq7x", file)
			tried++
		}
	}
	assert.Greater(t, tried, 100)
}

func TestSecretsOfOptionFiles(t *testing.T) {
	for _, lines := range []string{
		"wsrep_sst_auth=sst:Zq7x", `wsrep-sst-auth = "sst:ab;Zq7x"`, "wsrep_sst_auth sst:Zq7x", "wsrep_sst_auth: sst:Zq7x", "wsrep_sst_atuh=sst:Zq7x",
		"wsrep_sst_auth=\nsst:Zq7x", "wsrep_sst_auth=sst:\r\nZq7x", "#password = Zq7x", "encrypt-key=Zq7x # old",
		`wsrep_provider_options="gcache.size=1G;socket.ssl_password=Zq7x"`, "endpoint=https://me:Zq7x@store/",
	} {
		var s secret.Set
		s.AddOptionFile("[mysqld]\nwsrep_cluster_name=zqcluster\nkey_buffer_size=1024M\nssl_key=/etc/my.key\n" + lines + "\n")
		assert.Equal(t, "sh: 1: [redacted]: not found in zqcluster, 1024M, /etc/my.key", s.Remove("sh: 1: Zq7x: not found in zqcluster, 1024M, /etc/my.key"), lines)
	}
}

func TestCommonWordAsPassword(t *testing.T) {
	var s secret.Set
	s.AddOptionFile("wsrep_sst_auth=root:mysql\npassword=4567\n")
	assert.Equal(t, "/var/lib/mysql at 10.0.0.1:4567 as root:[redacted]", s.Remove("/var/lib/mysql at 10.0.0.1:4567 as root:mysql"))
}

func FuzzRedactLine(f *testing.F) {
	f.Add("unknown option '--a b'")
	f.Add("value 'a' to 'b' l'x ' '")
	f.Fuzz(func(t *testing.T, line string) {
		var s secret.Set
		s.AddOptionFile(line)
		s.Remove(secret.RedactLine(line))
	})
}

func TestSecretsAmongOptions(t *testing.T) {
	var s secret.Set
	s.AddOptionFile("wsrep_sst_auth=sst:\nzq7x=1\nwsrep_sst_donor=zq7x,db1\n")
	options := map[string]string{"zq7x": "", "wsrep_sst_donor": "zq7x,db1"}
	assert.Equal(t, map[string]string{"wsrep_sst_donor": "[redacted],db1"}, s.RemoveFromOptions(options))
}
