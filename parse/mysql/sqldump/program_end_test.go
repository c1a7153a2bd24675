package sqldump

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEndsOfPrograms(t *testing.T) {
	const trigger = "/*!50003 CREATE*/ /*!50003 TRIGGER `x` BEFORE INSERT ON `a` FOR EACH ROW "
	const event = "/*!50106 CREATE*/ /*!50106 EVENT `x` ON SCHEDULE EVERY 1 DAY DO "
	for _, tt := range []struct {
		program, repaired string
		refusal           RefusalKind
		needsComments     bool
	}{
		{program: trigger + "DO 1 */"},
		{program: trigger + "DO 1 -- it's \n*/"},
		{program: trigger + "BEGIN DO 1; -- twice;;\n DO '; */'; /* last */ END */"},
		{program: trigger + "DO 1--1 */"},
		{program: "CREATE PROCEDURE `x`() BEGIN /* note */ DO 1; END"},
		{program: trigger + "DO 1 /* note */ \n*/", needsComments: true},
		{program: trigger + "BEGIN /* one */ DO 1; /* two */ END */", needsComments: true},
		{program: trigger + "DO 1; */", repaired: trigger + "DO 1 */", refusal: FinalSemicolon},
		{program: event + "BEGIN DO 1; END; # note\n*/ ", repaired: event + "BEGIN DO 1; END # note\n*/ ", refusal: FinalSemicolon},
		{program: trigger + "DO 1 -- it's */", repaired: trigger + "DO 1 -- it's \n*/", refusal: CommentedEnd},
		{program: event + "DO 1; # note */ ", repaired: event + "DO 1 # note \n*/", refusal: CommentedEnd},
		{program: "CREATE PROCEDURE `x`() DO 1 -- note ", repaired: "CREATE PROCEDURE `x`() DO 1 -- note\n", refusal: CommentedEnd},
	} {
		dump := edited(t, "CREATE TABLE `b`", "DELIMITER ;;\n"+tt.program+";;\nDELIMITER ;\nCREATE TABLE `b`")
		for _, variant := range [][]byte{dump, bytes.ReplaceAll(dump, newline, []byte("\r\n"))} {
			x, err := ReadIndex(bytes.NewReader(variant))
			require.NoError(t, err)
			assert.Equal(t, read(t, variant).Refusal, x.Refusal, tt.program)
			assert.Equal(t, tt.refusal, x.Refusal.Kind, tt.program)
			assert.Equal(t, tt.needsComments, x.NeedsComments.Table == "x", tt.program)
			assert.True(t, x.IsComplete && x.Flaw.Kind == "", tt.program)
			assert.EqualValues(t, 4, x.Application.Rows, tt.program)

			if tt.refusal != "" {
				assert.Equal(t, TableName{"shop", "x"}, x.Refusal.Table)
				assert.Contains(t, strings.ToLower(tt.program), strings.Replace(string(x.Refusal.Object), "routine", "procedure", 1))
				assert.Equal(t, tt.repaired, x.Definitions[0].Create.Text)
			}
		}
	}
}
