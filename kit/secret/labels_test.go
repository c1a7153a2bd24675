package secret_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/kit/secret"
)

func TestLabelledSecrets(t *testing.T) {
	for _, line := range []string{
		"GET /1.0?project=a&token=%s&recursion=1", "X-Amz-Security-Token=%s", "cannot set 'core.trust_password' to %s: denied", "Incorrect API key provided: %s",
	} {
		value := "s3cr3t"
		if strings.Contains(line, " to ") {
			value = "'s3 cr3t'"
		}
		assert.Equal(t, fmt.Sprintf(line, secret.Placeholder), secret.Redact(fmt.Sprintf(line, value)))
	}
}

func TestColumnValueInAScanError(t *testing.T) {
	for _, value := range []string{`"s3 cr3t"`, `\"s3 cr3t\"`} {
		const line = "converting driver.Value type string (%s) to a int: invalid syntax"
		assert.Equal(t, fmt.Sprintf(line, secret.Placeholder), secret.Redact(fmt.Sprintf(line, value)))
	}
}
