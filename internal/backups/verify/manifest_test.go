package verify_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// Releases up to 0.22 wrote such manifests for copies above 4 GiB.
func TestManifestWithoutDigestsIsAWarning(t *testing.T) {
	manifest := strings.NewReader("%%%% HASHDEEP-1.0\n%%%% size,sha256,filename\n## 3,not hashed,table\n")
	r := &verify.Result{}
	require.NoError(t, r.CompareManifest(manifest, &source.Manifest{Files: []source.ManifestFile{{Path: "table", Size: 3}}}))

	assert.Equal(t, 1, r.SizesOnly)
	require.Len(t, r.Remarks(false), 1)
	assert.Equal(t, analyze.Warning, r.Remarks(false)[0].Severity)
}
