package recovery

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEveryHostOptionReachesTheHost(t *testing.T) {
	var all HostOptions
	for field, value := range reflect.ValueOf(&all).Elem().Fields() {
		value.SetString(field.Name)
	}

	assert.Equal(t, all, NewHost("n", "mariadb", "", all.String(), "").options)

	all.Kind = Docker
	assert.Equal(t, all, ParseHostOptions(WithKind(all.String(), Docker)))
}

func TestStoredHostOptions(t *testing.T) {
	for text, want := range map[string]HostOptions{
		"":                       {},
		"podman":                 {Kind: Podman},
		"kubernetes/shop":        {Kind: Kubernetes, Namespace: "shop"},
		"kubernetes/shop/server": {Kind: Kubernetes, Namespace: "shop", Container: "server"},
	} {
		assert.Equal(t, want, ParseHostOptions(text))
		assert.Equal(t, text, want.String())
	}
}
