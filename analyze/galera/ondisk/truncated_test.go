package ondisk

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// TestBlankEnds: zeros prove a partial copy only where no crash leaves them.
func TestBlankEnds(t *testing.T) {
	ends := tableEnds{short: []string{"t/short.ibd"}, blank: map[string]*innodb.BlankPage{
		"t/copied.ibd": {Space: 5, Number: 9, InUseAt: 100},
		"t/freed.ibd":  {Space: 6, Number: 9, InUseAt: 100},
		"t/grown.ibd":  {Space: 7, Number: 9, InUseAt: 101},
	}}
	made, tell := new(Directory).WatchRemadePages(ends.pages()...)
	tell(5, 8)
	tell(6, 9)
	e := &Engine{Checkpoint: 100, Made: made}
	assert.Equal(t, []string{"t/copied.ibd", "t/short.ibd"}, ends.cut(e))

	e.Doubts = []Doubt{{Text: string(innodb.LogEncrypted)}}
	assert.Equal(t, []string{"t/short.ibd"}, ends.cut(e))
}
