CREATE TABLE `by_range.frm` (
  `n` int(11) NOT NULL,
  `s` varchar(200) DEFAULT NULL,
  `a` int(11) DEFAULT 3
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci
PARTITION BY RANGE (`n`)
SUBPARTITION BY HASH (`n`)
SUBPARTITIONS 2
(PARTITION `low` VALUES LESS THAN (100) COMMENT = 'c' ENGINE = InnoDB,
 PARTITION `High` VALUES LESS THAN MAXVALUE ENGINE = InnoDB);
CREATE TABLE `compressed_columns.frm` (
  `m` mediumtext COMPRESSED DEFAULT NULL,
  `v` varchar(255) COMPRESSED CHARACTER SET latin1 COLLATE latin1_swedish_ci DEFAULT 'x'
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci;
CREATE TABLE `constraints.frm` (
  `a` int(11) NOT NULL,
  `b` varchar(20) NOT NULL,
  `v` int(11) GENERATED ALWAYS AS (`a` + 1) VIRTUAL,
  `s` varchar(30) GENERATED ALWAYS AS (concat(`b`,'é\'\\;')) STORED,
  `h` int(11) DEFAULT NULL INVISIBLE,
  `x` int(11) DEFAULT (`a` * 2),
  `t` text DEFAULT NULL,
  UNIQUE KEY `b` (`b`,`a` DESC),
  KEY `k` (`t`(5),`v`) USING BTREE COMMENT 'k',
  KEY `parent` (`h`),
  FULLTEXT KEY `t` (`t`),
  CONSTRAINT `positive` CHECK (`a` > 0)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci MAX_ROWS=9 STATS_SAMPLE_PAGES=5 STATS_PERSISTENT=0;
CREATE TABLE `cs_utf16.frm` (
  `c` char(9) DEFAULT X'0061',
  `v` varchar(130) NOT NULL,
  `t` text DEFAULT NULL,
  `e` enum(X'0078',X'00e9',X'044f8868') DEFAULT NULL,
  PRIMARY KEY (`v`(3))
) ENGINE=InnoDB DEFAULT CHARSET=utf16 COLLATE=utf16_uca1400_ai_ci;
CREATE TABLE `integers.frm` (
  `id` int(11) NOT NULL AUTO_INCREMENT,
  `t` tinyint(4) DEFAULT -5,
  `s` smallint(6) DEFAULT NULL,
  `m` mediumint(9) DEFAULT NULL,
  `b` bigint(20) DEFAULT NULL,
  `ub` bigint(20) unsigned DEFAULT NULL,
  `z` int(5) unsigned zerofill DEFAULT 7,
  `flag` tinyint(1) NOT NULL DEFAULT 1,
  `b1` bit(1) DEFAULT NULL,
  `b9` bit(9) DEFAULT 257,
  `b64` bit(64) DEFAULT NULL,
  `y` year(4) DEFAULT 1999,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci;
CREATE TABLE `old_times.frm` (
  `d` date DEFAULT '2020-02-03',
  `t` time DEFAULT '-01:02:03',
  `t1` time(1) DEFAULT NULL,
  `t4` time(4) DEFAULT NULL,
  `t6` time(6) DEFAULT NULL,
  `dt` datetime DEFAULT '2001-02-03 04:05:06',
  `dt3` datetime(3) DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3),
  `ts` timestamp NULL DEFAULT '2001-02-03 04:05:06',
  `ts5` timestamp(5) NOT NULL DEFAULT CURRENT_TIMESTAMP(5)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci;
CREATE TABLE `reals.frm` (
  `f` float DEFAULT 0.10000000149011612e0,
  `d` double DEFAULT 1e+100,
  `f2` float(9,3) DEFAULT NULL,
  `d2` double(20,5) unsigned DEFAULT NULL,
  `n` decimal(65,30) DEFAULT -1.500000000000000000000000000000,
  `n2` decimal(4,4) DEFAULT NULL,
  `n3` decimal(10,0) DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci;
CREATE TABLE `shapes.frm` (
  `g` geometry REF_SYSTEM_ID=4326 DEFAULT NULL,
  `p` point NOT NULL,
  `c` geometrycollection DEFAULT NULL,
  SPATIAL KEY `p` (`p`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci;
CREATE TABLE `strings.frm` (
  `c` char(255) DEFAULT NULL,
  `c0` char(0) DEFAULT NULL,
  `b` binary(4) DEFAULT X'61000000',
  `v` varchar(20) DEFAULT 'it''s \\ é;\n' COMMENT 'a ''b''\n\\! c',
  `vb` varbinary(300) DEFAULT NULL,
  `e` enum('2','1','','a,b','it''s\\') DEFAULT '1',
  `s` set('2','1','é') DEFAULT '1,é',
  `l` char(3) CHARACTER SET latin1 COLLATE latin1_swedish_ci DEFAULT X'e9'
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci COMMENT 'é;';
CREATE TABLE `times.frm` (
  `d` date DEFAULT '2020-02-03',
  `t` time DEFAULT '-01:02:03',
  `t1` time(1) DEFAULT NULL,
  `t4` time(4) DEFAULT NULL,
  `t6` time(6) DEFAULT NULL,
  `dt` datetime DEFAULT '2001-02-03 04:05:06',
  `dt3` datetime(3) DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3),
  `ts` timestamp NULL DEFAULT '2001-02-03 04:05:06',
  `ts5` timestamp(5) NOT NULL DEFAULT CURRENT_TIMESTAMP(5)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci;
CREATE TABLE `uuids.frm` (
  `u` uuid NOT NULL DEFAULT '123e4567-e89b-12d3-a456-426614174000',
  `a` inet4 DEFAULT '1.2.3.32',
  PRIMARY KEY (`u`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci;
SET system_versioning_insert_history = 1;
SET @end_of_time = COALESCE(FROM_UNIXTIME(4294967295.999999), '2038-01-19 03:14:07.999999');
CREATE TABLE `versioned.frm` (
  `c` int(11) DEFAULT NULL WITHOUT SYSTEM VERSIONING,
  `a` int(11) NOT NULL,
  `b` int(11) DEFAULT NULL,
  PRIMARY KEY (`a`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci WITH SYSTEM VERSIONING;
SET system_versioning_insert_history = 0;
CREATE TABLE `by_range.json` (
  `n` int NOT NULL,
  `s` varchar(200) DEFAULT NULL,
  `a` int DEFAULT 3
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb3 COLLATE=utf8mb3_general_ci
PARTITION BY RANGE (`n`)
SUBPARTITION BY HASH (`n`) SUBPARTITIONS 2
(PARTITION `low` VALUES LESS THAN (100) COMMENT='c',
 PARTITION `High` VALUES LESS THAN (MAXVALUE));
CREATE TABLE `constraints.json` (
  `a` int NOT NULL,
  `b` varchar(20) NOT NULL,
  `v` int GENERATED ALWAYS AS ((`a` + 1)) VIRTUAL,
  `s` varchar(30) GENERATED ALWAYS AS (concat(`b`,_utf8mb4'é\'\\;')) STORED,
  `h` int DEFAULT NULL INVISIBLE,
  `x` int DEFAULT ((`a` * 2)),
  `t` text DEFAULT NULL,
  UNIQUE KEY `b` (`b`,`a` DESC),
  KEY `parent` (`h`),
  KEY `k` (`t`(5),`v`) USING BTREE COMMENT 'k',
  KEY `f` (((`a` + 2))) INVISIBLE,
  FULLTEXT KEY `t` (`t`),
  CONSTRAINT `parent` FOREIGN KEY (`h`) REFERENCES `numbers` (`n`) ON DELETE SET NULL ON UPDATE CASCADE,
  CONSTRAINT `positive` CHECK ((`a` > 0))
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb3 COLLATE=utf8mb3_general_ci MAX_ROWS=9 STATS_SAMPLE_PAGES=5 STATS_PERSISTENT=0;
CREATE TABLE `documents.json` (
  `id` int NOT NULL,
  `j` json DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb3 COLLATE=utf8mb3_general_ci;
CREATE TABLE `dropped.json` (
  `k` varchar(9) NOT NULL,
  `v` int DEFAULT NULL,
  PRIMARY KEY (`k`(2))
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb3 COLLATE=utf8mb3_general_ci;
CREATE TABLE `instant.json` (
  `d` varchar(5) DEFAULT '',
  `n` int NOT NULL,
  `a` int DEFAULT -7,
  `b` char(5) NOT NULL DEFAULT 'b',
  `c` date DEFAULT NULL,
  PRIMARY KEY (`n`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb3 COLLATE=utf8mb3_general_ci;
