package sqldump

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCatalogOfMysqldump(t *testing.T) {
	definitions := strings.ReplaceAll(`/*!50001 CREATE TABLE ~recent~ (
  ~id~ tinyint NOT NULL
) ENGINE=MyISAM */;
CREATE TABLE ~line~ (
  ~a~ int,
  CONSTRAINT ~one~ FOREIGN KEY (~a~) REFERENCES ~b~ (~id~),
  CONSTRAINT ~two~ FOREIGN KEY (~a~) REFERENCES ~crm~.~Person~ (~id~),
  CONSTRAINT ~three~ FOREIGN KEY (~a~) REFERENCES ~b~ (~id~)
) ENGINE=InnoDB;
/*!50001 CREATE VIEW ~recent~ AS SELECT 1 AS ~id~ */;
/*!50001 CREATE ALGORITHM=UNDEFINED */
/*!50013 DEFINER=~event~@~%~ SQL SECURITY DEFINER */
/*!50001 VIEW ~recent~ AS select 1 AS ~id~ */;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=~root~@~localhost~*/ /*!50003 trigger Stamp before insert on a for each row set new.id = 1 */;;
/*!50106 CREATE*/ /*!50117 DEFINER=~root~@~localhost~*/ /*!50106 EVENT ~purge~ ON SCHEDULE EVERY 1 DAY DO DELETE FROM a */ ;;
CREATE DEFINER=~root~@~localhost~ FUNCTION ~tax~() RETURNS int RETURN 1 ;;
CREATE PROCEDURE sys.help() SELECT 1 ;;
DELIMITER ;;`, "~", "`")

	s := read(t, edited(t, "DELIMITER ;;", definitions))
	assert.Equal(t, []Object{
		{Event, TableName{"shop", "purge"}, ""}, {Routine, TableName{"shop", "p"}, ""}, {Routine, TableName{"shop", "tax"}, ""},
		{Trigger, TableName{"shop", "Stamp"}, "a"}, {View, TableName{"shop", "recent"}, ""},
	}, s.Objects)
	assert.Equal(t, map[TableName][]TableName{{"shop", "line"}: {{"crm", "Person"}, {"shop", "b"}}}, s.Parents)
	assert.Len(t, s.Shapes, 3)
}

func TestCatalogOfPhpMyAdmin(t *testing.T) {
	s := read(t, []byte("-- phpMyAdmin SQL Dump\nUSE `shop`;\nCREATE TABLE `a` (`id` int);\nCREATE TABLE `v` (\n`id` int\n);\nDROP TABLE IF EXISTS `v`;\n"+
		"CREATE ALGORITHM=UNDEFINED DEFINER=`u`@`h` SQL SECURITY DEFINER VIEW `v`  AS SELECT 1;\n"+
		"ALTER TABLE `a`\n  ADD CONSTRAINT `k` FOREIGN KEY (`id`) REFERENCES `b` (`id`);\n"))
	assert.Equal(t, []Object{{View, TableName{"shop", "v"}, ""}}, s.Objects)
	assert.Equal(t, map[TableName]int64{{"shop", "a"}: 0}, s.Rows)
	assert.Len(t, s.Shapes, 1)
	assert.Equal(t, map[TableName][]TableName{{"shop", "a"}: {{"shop", "b"}}}, s.Parents)
}

func TestShapes(t *testing.T) {
	shape := shapeOf("CREATE TABLE `a` (`id` int, `key` varchar(20))")
	assert.Equal(t, shape, shapeOf("CREATE TABLE `b(` (`id` int AUTO_INCREMENT, `key` varchar(20), PRIMARY KEY (`id`), KEY `k` (`key`)) AUTO_INCREMENT=9"))
	for _, columns := range []string{"`id` int", "`id` int, `key` varchar(21)", "`id` int unsigned, `key` varchar(20)", "`key` varchar(20), `id` int"} {
		assert.NotEqual(t, shape, shapeOf("CREATE TABLE `a` ("+columns+")"), columns)
	}
}

func TestCatalogOfFiles(t *testing.T) {
	var all Catalog
	all.Include(read(t, []byte("CREATE TABLE `a` (`id` int REFERENCES `b` (`id`));\n")).Catalog, TableName{"shop", "a"})
	triggers := "CREATE TRIGGER t AFTER INSERT ON a FOR EACH ROW BEGIN\nINSERT INTO b VALUES (1); \nEND;\n" +
		"CREATE TRIGGER s AFTER DELETE ON a FOR EACH ROW DO 1;\n"
	all.Include(read(t, []byte(triggers)).Catalog, TableName{"shop", "a"})
	all.Sort()

	assert.Equal(t, []Object{{Trigger, TableName{"shop", "s"}, "a"}, {Trigger, TableName{"shop", "t"}, "a"}}, all.Objects)
	assert.Equal(t, map[TableName][]TableName{{"shop", "a"}: {{"shop", "b"}}}, all.Parents)
	assert.Contains(t, all.Shapes, TableName{"shop", "a"})
}

func TestSequences(t *testing.T) {
	const head = "USE `shop`;\nCREATE SEQUENCE `s` start with 1 ENGINE=InnoDB;\nDO SETVAL(`s`, 1001, 0);\n"
	for _, tt := range []struct{ column, lock, lockedAlone string }{
		{"`id` int DEFAULT nextval(`shop`.`s`)", "LOCK TABLES `t` WRITE;", "t"},
		{"`id` int DEFAULT (nextval(`shop`.`s`) * 2)", "LOCK TABLES `t` WRITE;", "t"},
		{"`id` int DEFAULT nextval(`shop`.`s`)", "", ""},
		{"`id` int COMMENT 'from nextval(s)'", "LOCK TABLES `t` WRITE;", ""},
	} {
		s := read(t, []byte(head+"CREATE TABLE `t` (\n  "+tt.column+"\n);\n"+tt.lock+"\nINSERT INTO `t` VALUES (1);\n"))
		assert.Equal(t, []Object{{Kind: Sequence, TableName: TableName{"shop", "s"}}}, s.Objects)
		assert.Equal(t, tt.lockedAlone, s.LockedAlone.Table, "%+v", tt)
	}
}
