package nodestate

import "slices"

// MayHideData reports whether the cause suggests data that the analysis has not seen: on another volume, or in a server that still runs.
func (c *Cause) MayHideData() bool {
	return slices.Contains([]string{
		volumeNotMounted, "datadir-missing", "path-missing",
		"already-running", "files-locked", "state-file-locked", "lease-held",
	}, c.ID)
}

// IsSharedWithPeers reports whether the fault can be on either side of a connection, in something that a server reads only at its start.
// A node that starts alone logs nothing, and must then be restarted or reconfigured before another one can join it.
func (c *Cause) IsSharedWithPeers() bool {
	return c.IsAboutCertificate() || slices.Contains([]string{"tls-mismatch", "cluster-name-differs", "protocol-incompatible", "sst-password-wrong"}, c.ID)
}

// IsAboutCertificate reports whether a node has rejected a certificate for replication.
func (c *Cause) IsAboutCertificate() bool {
	return slices.Contains([]string{"certificate-expired", "certificate-not-yet-valid", "certificate-untrusted"}, c.ID)
}

// EndangersData reports whether another start could damage files, or serve without some of the data.
// The line "Data:" of each page in docs/messages has the reason.
func (c *Cause) EndangersData() bool {
	return c.MayHideData() || slices.Contains([]string{
		"io-error", readOnly, "state-file-unwritable", "sst-still-running", "setting-incompatible",
		"encryption-key-missing", "keyring-unreadable", "plugin-missing", "compression-provider-missing",
	}, c.ID)
}
