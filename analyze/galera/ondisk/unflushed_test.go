package ondisk

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRecreatesTablespaces(t *testing.T) {
	for version, recreates := range map[string]bool{"10.5.29": false, "10.11.15": false, "10.11.16": true, "11.7.2": false, "11.8.9": true, "12.3.1": true, "": false} {
		m := stoppedMember()
		assert.Equal(t, recreates, m.recreatesTablespaces("MariaDB "+version), version)
	}
}
