package recovery

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAServerWithoutAUnitIsAskedWhetherItIsUp(t *testing.T) {
	h := NewHost("n1", "wesql", "n1", "", "")
	h.Service = Service{Client: "mysql -S /srv/mysql.sock", Start: "mysqld", Stop: "mysqladmin shutdown"}
	assert.Regexp(t, "^mysql -S /srv/mysql.sock .*CURRENT_LEADER", h.Site().Serves)
}
