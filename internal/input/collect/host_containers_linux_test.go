package collect

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestContainerOfAHostHasItsFreeSpace(t *testing.T) {
	dir := t.TempDir()
	container := &Container{Running: true, Reply: &nodestate.Reply{}}

	storage := container.observeFromHost(dir, analyze.Host{}).Facts.Storage
	require.NotNil(t, storage)
	assert.Equal(t, dir, storage.Path)
	assert.Positive(t, storage.Bytes)

	// The host's own facts also have the mount point.
	ofHost := &nodestate.Storage{Path: dir, MountPoint: "/srv"}
	assert.Same(t, ofHost, container.observeFromHost(dir, analyze.Host{Facts: &nodestate.Facts{Storage: ofHost}}).Facts.Storage)
}
