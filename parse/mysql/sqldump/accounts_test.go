package sqldump

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAccountsThatStopALoadDoNotCount(t *testing.T) {
	const (
		start = "-- MariaDB dump 10.19\nUSE `mysql`;\nUSE `shop`;\n"
		views = "/*!50001 CREATE ALGORITHM=UNDEFINED */\n/*!50013 DEFINER=`app`@`localhost` SQL SECURITY DEFINER */\n/*!50001 VIEW `v` AS select 1 */;\n" +
			"/*!50001 CREATE ALGORITHM=UNDEFINED */\n/*!50013 DEFINER=`app`@`localhost` SQL SECURITY DEFINER */\n/*!50001 VIEW `w` AS select * from `v` */;\n"
		replaces = "CREATE /*M!100103 OR REPLACE */ USER `root`@`localhost`;\n"
	)
	for dump, hasUsers := range map[string]bool{
		views:                               true,
		replaces:                            true,
		views + replaces:                    false,
		"CREATE USER `root`@`localhost`;\n": false,
	} {
		assert.Equal(t, hasUsers, read(t, []byte(start+dump)).HasUsers, dump)
	}
}
