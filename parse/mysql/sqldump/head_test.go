package sqldump

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/wallclock"
)

const otherBody = "CREATE TABLE IF NOT EXISTS `a` (\n  `id` int,\n  `note` text\n);\nCREATE TABLE `empty` (`id` int);\n" +
	"INSERT INTO `a` (`id`, `note`) VALUES\n\t(1, 'two\nlines;'),\n\t(2, CONV('1', 2, 10) + 0)\nON DUPLICATE KEY UPDATE `id` = VALUES(`id`);\n" +
	"insert  into `a`(`id`) values (\"3\");\n"

var otherPrograms = []struct {
	want         Head
	head, ending string
}{
	{
		Head{Program: PhpMyAdmin, Host: "db", Database: "shop"},
		"-- phpMyAdmin SQL Dump\n-- version 5.2.0\n-- https://www.phpmyadmin.net/\n--\n-- Hôte : db\nSTART TRANSACTION;\n" +
			"/*!40101 SET @OLD_COLLATION_CONNECTION=@@COLLATION_CONNECTION */;\n-- Base de données : `shop`\n",
		"COMMIT;\n/*!40101 SET COLLATION_CONNECTION=@OLD_COLLATION_CONNECTION */;",
	},
	{Head{Program: PhpMyAdmin}, "-- phpMyAdmin SQL Dump\nSTART TRANSACTION;\n", "COMMIT;"},
	{Head{Program: Adminer, Database: "shop"}, "-- Adminer 4.8.1 MySQL 8.0.29 dump\n\nUSE `shop`;\n", "-- 2026-03-14 02:00:00"},
	{
		Head{Program: HeidiSQL, Host: "127.0.0.1"},
		"-- -----\n-- Host:    127.0.0.1\n-- HeidiSQL Version:   12.8.0.6908\n/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;\n" +
			"/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE */;\n-- Dumping data for table shop.a: ~3 rows (approximately)\n",
		"/*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT */;",
	},
	{
		Head{Program: Navicat, Host: "db:3306", Database: "shop"},
		"/*\n Navicat Premium Data Transfer\n\n Source Host    : db:3306\n Source Schema  : shop\n*/\nSET FOREIGN_KEY_CHECKS = 0;\n", "SET FOREIGN_KEY_CHECKS = 1;",
	},
	{
		Head{Program: Sequel, Host: "db", Database: "shop"},
		"# ****\n# Sequel Ace SQL dump\n# https://sequel-ace.com/\n# Host: db (MySQL 8.0.27)\n# Datenbank: shop\n" +
			"/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;\n/*!40101 SET @OLD_COLLATION_CONNECTION=@@COLLATION_CONNECTION */;\n",
		"/*!40101 SET COLLATION_CONNECTION=@OLD_COLLATION_CONNECTION */;",
	},
	{
		Head{Program: SQLyog, Database: "shop"},
		"/*\nSQLyog Community v13\nMySQL - 10.6.5-MariaDB : Database - shop\n****\n*/\n/*!40111 SET @OLD_SQL_NOTES=@@SQL_NOTES, SQL_NOTES=0 */;\n",
		"/*!40111 SET SQL_NOTES=@OLD_SQL_NOTES */;",
	},
	{Head{Program: MysqldumpPHP, Host: "db", Database: "shop"}, "-- mysqldump-php 2\n--\n-- Host: db\tDatabase: shop\n", "-- Dump completed"},
}

func TestOtherPrograms(t *testing.T) {
	for _, tt := range otherPrograms {
		dump := tt.head + otherBody + tt.ending
		for _, variant := range []string{dump, "\xef\xbb\xbf" + strings.ReplaceAll(dump+"\n", "\n", "\r\n")} {
			s := read(t, []byte(variant))
			assert.Equal(t, tt.want, Head{Program: s.Program, Host: s.Host, Database: s.Database})
			assert.True(t, s.IsComplete, tt.want)
			assert.Zero(t, s.Flaw, tt.want)
			assert.Equal(t, map[TableName]int64{{tt.want.Database, "a"}: 3, {tt.want.Database, "empty"}: 0}, s.Rows)
		}
		for end := len(tt.head); end < len(dump); end += 3 {
			s := read(t, []byte(dump[:end]))
			assert.False(t, s.IsComplete || s.LacksEndMark, "%s up to %d", tt.want.Program, end)
		}
		assert.False(t, read(t, []byte(dump+"\n"+tt.head+otherBody)).IsComplete, "a second dump that ends early")
	}
	adminer := otherPrograms[2]
	assert.Equal(t, wallclock.Instant(time.Date(2026, 3, 14, 2, 0, 0, 0, time.UTC)), read(t, []byte(adminer.head+adminer.ending)).Times[0])
}

func TestDumpsWithoutAnEndMark(t *testing.T) {
	for _, head := range []string{"", "-- phpMyAdmin SQL Dump\n", "/*\nNavicat MySQL Data Transfer\n*/\nSET FOREIGN_KEY_CHECKS=0;\n"} {
		s := read(t, []byte(head+otherBody))
		assert.True(t, s.LacksEndMark && !s.IsComplete && !s.IsTruncated, head)
		assert.True(t, read(t, []byte(head+otherBody[:len(otherBody)-4])).IsTruncated, head)
	}
	assert.False(t, Recognize([]byte("-- Adminer 4.8.1 PostgreSQL 16.1 dump\n")))
	assert.False(t, Recognize([]byte("See the file\n-- phpMyAdmin SQL Dump\n")))
}

func TestCountTextRows(t *testing.T) {
	for text, want := range map[string][]any{"": {int64(0), true}, "1\ta\\\nb\n2\t\\\\\n": {int64(2), true}, "1\ta\n2\ta\\\n": {int64(1), false}} {
		rows, isComplete, err := CountTextRows(strings.NewReader(text))
		require.NoError(t, err)
		assert.Equal(t, want, []any{rows, isComplete}, text)
	}
}
