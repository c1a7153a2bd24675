package ddl_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

func TestOnlyTheDefinersOfWhatViewsUseAreNeeded(t *testing.T) {
	var first, second ddl.Definers
	first.Add("/*!50001 CREATE ALGORITHM=UNDEFINED */ /*!50013 DEFINER=`inner`@`%` SQL SECURITY DEFINER */ /*!50001 VIEW `a` AS select 1 AS `b` */")
	first.Add("CREATE DEFINER=`caller`@`h` SQL SECURITY INVOKER VIEW `c` AS select 1")
	first.Add("CREATE DEFINER=`function`@`h` FUNCTION `f`() RETURNS int RETURN 1")
	first.Add("CREATE DEFINER=`trigger`@`h` TRIGGER `t` BEFORE INSERT ON `t` FOR EACH ROW DO 1")
	first.Add("CREATE DEFINER=`role` PROCEDURE `p`() DO 1")
	assert.Empty(t, first.ListMissing())

	second.Add("CREATE DEFINER=`outer`@`h` VIEW `b` (`n`) AS select `d`.`f`() AS `n` from (`d`.`a` join `c`) join `t`")
	second.Merge(first)
	assert.Equal(t, "[function@h inner@%]", fmt.Sprint(second.Needed()))
	assert.Equal(t, "[caller@h function@h inner@% outer@h trigger@h]", fmt.Sprint(second.All()))
}
