package sqldump

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

func TestErrorsInComments(t *testing.T) {
	for _, tt := range []struct {
		program Program
		comment string
		isError bool
	}{
		{PhpMyAdmin, "-- Error reading data for table shop.b: #1064 - You have an error", true},
		{PhpMyAdmin, "-- Fehler beim Lesen der Daten von Tabelle shop.b: #1932 - Table", true},
		{PhpMyAdmin, "-- in use(#1146 - Table 'shop.b' doesn't exist)", true},
		{PhpMyAdmin, "-- Error reading data for table phpmyadmin.pma__tracking: #1100 - Table", false},
		{PhpMyAdmin, "-- Dumping data for table `errors`", false},
		{Adminer, "-- Table 'b' is marked as crashed", true},
		{Adminer, "-- ------", false},
		{HeidiSQL, "/* SQL Error (1932): Table 'shop.b' doesn't exist in engine */", true},
		{HeidiSQL, "/* SQL Fehler (1932): Table */", true},
		{HeidiSQL, "-- Dumping data for table shop.b: ~1932 rows (approximately)", false},
		{Sequel, "# Error: Table 'shop.b' doesn't exist in engine", true},
		{Sequel, "# Dump of table Error", false},
	} {
		for _, other := range otherPrograms {
			if other.want.Program != tt.program {
				continue
			}
			before := other.head + otherBody
			var want Flaw
			if tt.isError {
				want = Flaw{ErrorComment, int64(strings.Count(before, "\n") + 1)}
			}
			assert.Equal(t, want, read(t, []byte(before+tt.comment+"\n"+other.ending)).Flaw, tt.comment)
			assert.Zero(t, read(t, []byte(before+other.ending+"\n"+tt.comment)).Flaw, "after the closing line: %s", tt.comment)
		}
	}
}

func TestStatedTimes(t *testing.T) {
	const phpMyAdmin = "-- phpMyAdmin SQL Dump\n-- version 5.2.1\n-- https://www.phpmyadmin.net/\n-- Host: 127.0.0.1:3306\n-- "
	want := time.Date(2016, 3, 8, 14, 5, 0, 0, time.UTC)
	for head, meanings := range map[string]int{
		phpMyAdmin + "Generation Time: Mar 08, 2016 at 02:05 PM":     1,
		phpMyAdmin + "Erstellungszeit: 08. Mrz 2016 um 14:05":        12,
		phpMyAdmin + "Généré le : mar. 08 mars 2016 à 14:05":         1,
		phpMyAdmin + "Время создания: Мар 08 2016 г., 14:05":         12,
		phpMyAdmin + "Thời gian: Th3 08, 2016 lúc 02:05 CH":          24,
		phpMyAdmin + "Generado: 08-03-2016 a las 14:05:00":           1,
		phpMyAdmin + "Generation Time: 08.03.2016 klo 14:05":         1,
		phpMyAdmin + "Waktu pembuatan: 08 Mar 2016 pada 14.05":       1,
		phpMyAdmin + "產生時間： 2016 年 03 月 08 日 14:05":                  1,
		phpMyAdmin + "생성 시간: 16-03-08 14:05":                         1,
		"/*\n Navicat Premium\n Date: 08/03/2016 14:05:00":           1,
		"/*\n Navicat Premium\n Date: 03/08/2016 14:05:00 PM":        2,
		"/*\nNavicat MySQL Data Transfer\nDate: 2016-03-08 14:05:00": 1,

		"# Sequel Pro SQL dump\n# Generation Time: " + want.Format(time.DateTime) + " +0000\n/*!40101 SET NAMES utf8 */;": 1,
		"-- mysqldump-php 2\n-- Dump completed on: " + want.Format(time.RFC1123Z):                                         1,
	} {
		times := read(t, []byte(head+"\r\n")).Times
		assert.Len(t, times, meanings, head)
		assert.Contains(t, lists.Map(times, wallclock.Time.Estimate), want, head)
	}
	assert.Empty(t, ReadHead([]byte(phpMyAdmin+"Server version: 10.11.19-MariaDB-1:10.11.19+maria~ubu2204\n")).Times)
	assert.Empty(t, ReadHead([]byte(phpMyAdmin+"Generation Time: Feb 31, 2016 at 02:05 PM\n")).Times)
}

func TestOtherProduct(t *testing.T) {
	for head, want := range map[string]string{
		"--\n-- PostgreSQL database dump\n--\n":               "PostgreSQL",
		"--\r\n-- PostgreSQL database cluster dump\r\n--\r\n": "PostgreSQL",
		"PGDMP\x01\x0e\x00":                                   "PostgreSQL",
		"PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n":      "SQLite",
		"-- Adminer 4.8.1 SQLite 3 3.40 dump\n":               "SQLite",

		"/*\n Navicat Premium\n Source Server Type    : SQL Server\n*/":                "SQL Server",
		"-- ----\n-- Server version:  PostgreSQL 16.1\n-- HeidiSQL Version: 12\n":      "PostgreSQL",
		"-- MariaDB dump 10.19\n-- Host: postgresql    Database: oracle\n":             "",
		"-- HeidiSQL Version: 12\n-- Host:   oracle\n":                                 "",
		"-- MariaDB dump 10.19\nSET NAMES utf8;\n-- PostgreSQL database dump\n":        "",
		"/*\n Navicat 17\n Source Server : Oracle\n Source Server Type    : MySQL\n*/": "",
	} {
		assert.Equal(t, want, OtherProduct([]byte(head)), head)
		assert.Equal(t, want == "", Recognize([]byte(head)), head)
	}
}

func TestNamesWithNewlines(t *testing.T) {
	dump := strings.ReplaceAll(string(edited(t, "", "")), "`a`", "`x\ny`")
	dump = strings.ReplaceAll(dump, "`b`", "`x\nz```")
	dump = strings.ReplaceAll(dump, "for table `x\n", "for table `x\n-- ")
	for _, variant := range []string{dump, strings.ReplaceAll(dump, "\n", "\r\n")} {
		s := read(t, []byte(variant))
		require.Zero(t, s.Flaw)
		assert.Equal(t, map[TableName]int64{{"shop", "x\ny"}: 2, {"shop", "x\nz`"}: 2}, s.Rows)
	}

	skipped := strings.Replace(dump, "/*!40000 ALTER TABLE `x\ny` ENABLE KEYS */;\n", "", 1)
	assert.Equal(t, SkippedRows, read(t, []byte(skipped)).Flaw.Kind)
}
