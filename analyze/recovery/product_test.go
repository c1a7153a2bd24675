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

// A restore takes its data directory from these options.
func TestOptionsOfAnInstance(t *testing.T) {
	h := NewHost("db1", "mariadb", "", "", "")
	h.SetServerArguments([]string{"--defaults-group-suffix=.a", "--port=3307"})
	h.Service.UseInstance("mariadb@a", "")
	assert.Equal(t, "my_print_defaults --defaults-group-suffix=.a", h.PrintDefaults())
}
