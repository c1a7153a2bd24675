package ondisk

import (
	"io/fs"
	"path"
	"time"

	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A Certificate is the one with which the node encrypts its replication traffic.
type Certificate struct {
	File  string
	Until time.Time
}

// certificateFile returns the path of the certificate in the tree, "" if there is none or it
// was not copied. Percona XtraDB Cluster 8 uses that of the data directory unless an option
// names another (percona/pxc-docs docs/encrypt-traffic.md).
func (l *Layout) certificateFile(fsys fs.FS) string {
	name := l.Server.Provider.SSLCert.V
	if _, err := fs.Stat(fsys, l.DataFile("mysql.ibd")); name == "" && err == nil {
		name = "server-cert.pem"
	}
	if name == "" {
		return ""
	}
	if !path.IsAbs(name) {
		name = path.Join(l.HostData(), name)
	}
	file, _ := locate(fsys, name, l.Data, l.HostData(), l.Data, false)
	return file
}

// ReadCertificate returns nil if there is no certificate or it cannot be decoded.
func (m *Reader) ReadCertificate() *Certificate {
	file := m.Layout.certificateFile(m.FS)
	if file == "" {
		return nil
	}
	text, _, err := readSmall(m.FS, file)
	c, _ := hostlayout.ParseCertificate(file, text)
	if err != nil || c.Until.IsZero() {
		return nil
	}
	return &Certificate{File: file, Until: c.Until}
}
