package provider

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/galera"
)

func TestStateRules(t *testing.T) {
	const uuid = "uuid: 0e1f2a3b-1111-2222-3333-444455556666\n"
	type rules struct{ hasPosition, lacksSeqno, allowsBootstrap, isMarkedSafe, isEditable bool }
	of := func(s *galera.StateFile) rules {
		return rules{HasPosition(s), LacksSeqno(s), AllowsBootstrap(s), IsMarkedSafe(s), IsEditable(s)}
	}
	assert.Equal(t, rules{allowsBootstrap: true}, of(nil))
	for text, want := range map[string]rules{
		uuid + "seqno: 7\nsafe_to_bootstrap: 1\n":  {hasPosition: true, allowsBootstrap: true, isMarkedSafe: true, isEditable: true},
		uuid + "seqno: -1\nsafe_to_bootstrap: 0\n": {lacksSeqno: true, isEditable: true},
		uuid + "seqno: 7\n":                        {hasPosition: true, allowsBootstrap: true},
		"seqno: 7\nsafe_to_bootstrap: 0\n":         {},
	} {
		text = "version: 2.1\n" + text
		assert.Equal(t, want, of(galera.ParseState("grastate.dat", []byte(text), int64(len(text)))), text)
	}
}

func TestOnlyItsOwnFileIdentifiesAMember(t *testing.T) {
	first, second := galera.ViewMember{UUID: galera.UUID{1}}, galera.ViewMember{UUID: galera.UUID{2}}
	file := &galera.ViewFile{MyUUID: first.UUID, View: galera.View{Members: []galera.ViewMember{first, second}}}
	assert.Equal(t, []galera.ViewMember{second}, AbsentMembers(file, []*galera.ViewFile{nil, file}))
	assert.True(t, IsSameView(file, file))
	assert.False(t, IsSameView(nil, nil))
}
