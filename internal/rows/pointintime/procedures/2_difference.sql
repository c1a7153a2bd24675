-- The statements that find the difference of a table, and those that reverse it.

-- Fills the temporary table fields with the stored columns of a staged table. A collation can call two different strings equal.
CREATE PROCEDURE read_columns(target INT, staged_database VARCHAR(64), staged_table VARCHAR(64))
BEGIN
  DELETE FROM fields;
  INSERT INTO fields (place, plain_name, name, is_key, is_text, is_float, is_automatic, kind)
    SELECT ordinal_position, column_name, CONCAT('`', REPLACE(column_name, '`', '``'), '`'), column_key = 'PRI',
      collation_name IS NOT NULL OR data_type = 'json', data_type = 'float', LOWER(extra) LIKE '%on update%', LEFT(column_type, 20)
    FROM information_schema.columns
    WHERE table_schema = staged_database AND table_name = staged_table AND IFNULL(generation_expression, '') = '';

  -- The stored part of a key with a generated column is not unique.
  UPDATE fields SET is_key = FALSE WHERE EXISTS (SELECT 1 FROM information_schema.columns
    WHERE table_schema = staged_database AND table_name = staged_table AND column_key = 'PRI' AND generation_expression <> '');

  -- No UPDATE of these procedures joins a system table or a derived one. With a lowered wsrep_max_ws_size, MariaDB 10.11.19 refuses that (error 4165).
  UPDATE fields SET
    key_place = (SELECT seq_in_index FROM information_schema.statistics WHERE table_schema = staged_database AND table_name = staged_table
      AND index_name = 'PRIMARY' AND CAST(column_name AS BINARY) = CAST(plain_name AS BINARY)),
    key_length = (SELECT sub_part FROM information_schema.statistics WHERE table_schema = staged_database AND table_name = staged_table
      AND index_name = 'PRIMARY' AND CAST(column_name AS BINARY) = CAST(plain_name AS BINARY))
    WHERE is_key;

  UPDATE fields SET
    same_o_n = CONCAT('o.', name, ' <=> n.', name, IF(is_text, CONCAT(' AND CAST(o.', name, ' AS BINARY) <=> CAST(n.', name, ' AS BINARY)'), '')),
    same_l_n = CONCAT('l.', name, ' <=> n.', name, IF(is_text, CONCAT(' AND CAST(l.', name, ' AS BINARY) <=> CAST(n.', name, ' AS BINARY)'), '')),
    same_l_o = CONCAT('l.', name, ' <=> o.', name, IF(is_text, CONCAT(' AND CAST(l.', name, ' AS BINARY) <=> CAST(o.', name, ' AS BINARY)'), ''));

  UPDATE fields SET is_assigned = (SELECT assigned IS NULL OR LOCATE(LOWER(name), assigned) > 0 FROM targets WHERE number = target),
    is_rounded = is_float AND (SELECT has_rounded_floats FROM targets WHERE number = target);
  CALL allow_for_rounding();
END;;

-- Prepares the statements for a table. They find the difference between the tables earlier and later, which are SQL names.
-- Without earlier, the phase 'copy' keeps a copy of later for that.
CREATE PROCEDURE add_table(target INT, staged_database VARCHAR(64), staged_table VARCHAR(64), earlier TEXT, later TEXT)
BEGIN
  DECLARE all_names, key_parts, copied, declared LONGTEXT;
  CALL read_columns(target, staged_database, staged_table);
  SELECT GROUP_CONCAT(name ORDER BY place), GROUP_CONCAT(IF(is_key, CONCAT(name, IFNULL(CONCAT('(', key_length, ')'), '')), NULL) ORDER BY key_place, place)
    INTO all_names, key_parts FROM fields;
  UPDATE targets SET column_names = all_names, key_names = (SELECT GROUP_CONCAT(IF(is_key, name, NULL) ORDER BY place) FROM fields),
    counter = (SELECT auto_increment FROM information_schema.tables WHERE table_schema = staged_database AND table_name = staged_table) WHERE number = target;

  CALL describe_groups(target);
  UPDATE targets SET has_long_float = (SELECT GROUP_CONCAT(is_long SEPARATOR ' OR ') FROM fields) WHERE number = target;

  SET copied = CONCAT(' ENGINE = InnoDB SELECT ', all_names, ' FROM ', later, ' LIMIT 0');
  IF earlier IS NULL THEN
    SET earlier = CONCAT('copy_', target);
    CALL run(CONCAT('DROP TEMPORARY TABLE IF EXISTS ', earlier));
    CALL run(CONCAT('CREATE TEMPORARY TABLE ', earlier, IFNULL(CONCAT(' (PRIMARY KEY (', key_parts, '))'), ''), copied));
  END IF;

  -- A copied column would keep its ON UPDATE, and change when its row gets a cause.
  SET declared = CONCAT(' (lastwrite_run INT NOT NULL DEFAULT 0, lastwrite_action CHAR(6) DEFAULT NULL, lastwrite_cause VARCHAR(200) DEFAULT NULL, ',
    IFNULL((SELECT GROUP_CONCAT(name, ' ', kind, IF(is_key, ' NOT NULL DEFAULT ''2000-01-01'', ', ' NULL, ') SEPARATOR '') FROM fields WHERE is_automatic), ''),
    IFNULL(CONCAT('PRIMARY KEY (lastwrite_run, ', key_parts, '))'), 'lastwrite_digest BINARY(32) DEFAULT NULL, KEY (lastwrite_run, lastwrite_digest))'));
  CALL run(CONCAT('DROP TEMPORARY TABLE IF EXISTS old_', target, ', new_', target));
  CALL run(CONCAT('CREATE TEMPORARY TABLE old_', target, declared, copied));
  CALL run(CONCAT('CREATE TEMPORARY TABLE new_', target, declared, copied));
  CALL run(CONCAT('CREATE TABLE results.withheld_', target, ' LIKE old_', target));

  IF key_parts IS NULL THEN
    CALL add_keyless_steps(target, earlier, later);
  ELSE
    CALL add_keyed_steps(target, earlier, later);
  END IF;
END;;

-- Adds the steps that lock the live rows of a join, and withhold those rows of the difference for which the expression cause is not NULL.
CREATE PROCEDURE add_mark(target INT, joined LONGTEXT, side CHAR(1), row_action CHAR(6), cause LONGTEXT)
BEGIN
  DECLARE unmarked TEXT DEFAULT CONCAT(' WHERE ', side, '.lastwrite_run = @lastwrite_run AND ', side, '.lastwrite_action = ''', row_action, ''' AND ',
    side, '.lastwrite_cause IS NULL');
  CALL add_step(target, 'mark', FALSE, CONCAT('SELECT COUNT(', cause, ') INTO @lastwrite_found FROM ', joined, unmarked, ' FOR UPDATE'));
  CALL add_step(target, 'mark', FALSE, CONCAT('UPDATE ', joined, ' SET ', side, '.lastwrite_cause = ', cause, unmarked, ' AND @lastwrite_found > 0'));
END;;

-- Adds the steps that record the difference of a run. They read the rows o of some_earlier and n of some_later, which may be joins.
CREATE PROCEDURE add_comparison(target INT, in_phase VARCHAR(10), earlier TEXT, later TEXT, some_earlier LONGTEXT, some_later LONGTEXT)
BEGIN
  DECLARE olds TEXT DEFAULT CONCAT('old_', target, ' o');
  DECLARE a_key, key_o_n, o_values, n_values, equal_o_n, fill LONGTEXT;
  SELECT MIN(name), GROUP_CONCAT('o.', name, ' = n.', name SEPARATOR ' AND ') INTO a_key, key_o_n FROM fields WHERE is_key;
  SELECT GROUP_CONCAT('o.', name ORDER BY place), GROUP_CONCAT('n.', name ORDER BY place), GROUP_CONCAT(same_o_n SEPARATOR ' AND '),
    CONCAT(target, ' (lastwrite_run, lastwrite_action, ', GROUP_CONCAT(name ORDER BY place), ') SELECT @lastwrite_run, ')
    INTO o_values, n_values, equal_o_n, fill FROM fields;

  CALL add_step(target, in_phase, FALSE, CONCAT('INSERT INTO old_', fill, 'IF(n.', a_key, ' IS NULL, ''insert'', ''update''), ', o_values,
    ' FROM ', some_earlier, ' LEFT JOIN ', later, ' n ON ', key_o_n, ' WHERE NOT (', equal_o_n, ')'));
  CALL add_step(target, in_phase, FALSE, CONCAT('INSERT INTO new_', fill, '''update'', ', n_values,
    ' FROM ', olds, ' STRAIGHT_JOIN ', later, ' n ON ', key_o_n, ' WHERE o.lastwrite_run = @lastwrite_run'));

  -- The counts show whether there are new keys, in a tenth of the time of a second join. MySQL opens a temporary table only once in a statement.
  CALL add_step(target, in_phase, FALSE, CONCAT('SELECT COUNT(*) INTO @lastwrite_found FROM ', some_later));
  CALL add_step(target, in_phase, FALSE, CONCAT('SELECT @lastwrite_found - (SELECT COUNT(*) FROM ', some_earlier, ') + COUNT(*)',
    ' INTO @lastwrite_found FROM ', olds, ' WHERE lastwrite_run = @lastwrite_run AND lastwrite_action = ''insert'''));
  CALL add_step(target, in_phase, FALSE, CONCAT('INSERT INTO new_', fill, '''delete'', ', n_values,
    ' FROM ', some_later, ' LEFT JOIN ', earlier, ' o ON ', key_o_n, ' WHERE @lastwrite_found > 0 AND o.', a_key, ' IS NULL'));

  CALL add_step(target, in_phase, FALSE, CONCAT('INSERT INTO tasks SELECT @lastwrite_run, ', target, ', lastwrite_action, COUNT(*) FROM ', olds,
    ' WHERE lastwrite_run = @lastwrite_run GROUP BY lastwrite_action'));
  CALL add_step(target, in_phase, FALSE, CONCAT('INSERT INTO tasks SELECT @lastwrite_run, ', target, ', lastwrite_action, COUNT(*) FROM new_', target,
    ' WHERE lastwrite_run = @lastwrite_run AND lastwrite_action = ''delete'' GROUP BY lastwrite_action'));
END;;

CREATE PROCEDURE add_keyed_steps(target INT, earlier TEXT, later TEXT)
BEGIN
  DECLARE olds TEXT DEFAULT CONCAT('old_', target, ' o');
  DECLARE news TEXT DEFAULT CONCAT('new_', target, ' n');
  DECLARE shared_seconds TEXT DEFAULT @lastwrite_shared_seconds;
  DECLARE live_name, all_names, a_key, o_values, n_values, key_o_n, key_o_l, key_n_live, equal_o_n, equal_l_n, equal_l_o LONGTEXT;
  DECLARE obstacle, is_rewritten, is_unchanged, is_reversed, is_pending, assignments, pairs, joined, fill, o_in_run, n_in_run LONGTEXT;
  SELECT live, column_names INTO live_name, all_names FROM targets WHERE number = target;
  SELECT MIN(name), GROUP_CONCAT('o.', name, ' = n.', name SEPARATOR ' AND '), GROUP_CONCAT('o.', name, ' = l.', name SEPARATOR ' AND '),
    GROUP_CONCAT('n.', name, ' = l.', name SEPARATOR ' AND ') INTO a_key, key_o_n, key_o_l, key_n_live FROM fields WHERE is_key;
  SELECT GROUP_CONCAT('o.', name ORDER BY place), GROUP_CONCAT('n.', name ORDER BY place), GROUP_CONCAT(same_o_n SEPARATOR ' AND '),
    GROUP_CONCAT(same_l_n SEPARATOR ' AND '), GROUP_CONCAT(same_l_o SEPARATOR ' AND ') INTO o_values, n_values, equal_o_n, equal_l_n, equal_l_o FROM fields;
  UPDATE targets SET key_n_l = key_n_live WHERE number = target;
  SET fill = CONCAT(target, ' (lastwrite_run, lastwrite_action, lastwrite_cause, ', all_names, ') SELECT @lastwrite_run, ');

  CALL add_step(target, 'copy', FALSE, CONCAT('DELETE FROM o USING ', earlier, ' o LEFT JOIN ', later, ' n ON ', key_o_n, ' WHERE NOT (', equal_o_n, ')'));
  CALL add_step(target, 'copy', FALSE, CONCAT('INSERT IGNORE INTO ', earlier, ' (', all_names, ') SELECT ', all_names, ' FROM ', later));
  CALL add_comparison(target, 'compare', earlier, later, CONCAT(earlier, ' o'), CONCAT(later, ' n'));

  -- A later write in the second of the mistake has not moved a column with ON UPDATE. The other columns show whether the row has had one.
  SELECT GROUP_CONCAT(same_o_n, ' AND NOT (', same_l_n, ')' SEPARATOR ' OR ') INTO is_rewritten FROM fields WHERE NOT (is_automatic OR is_rounded);
  UPDATE fields SET is_of_mistake = CONCAT_WS(' AND ', same_l_n, IF(is_automatic AND kind NOT LIKE '%(%', CONCAT('(SUBSTRING(n.', name, ', 15, 2) % 15 * 60',
    ' + RIGHT(n.', name, ', 2) IN (', shared_seconds, ') AND (', is_rewritten, ')) IS NOT TRUE'), NULL));

  -- An update is reversed by column, so that later writes of other columns stay. A column with ON UPDATE moves with any of those,
  -- so it is no conflict. It is always assigned, which keeps it from moving now.
  SELECT GROUP_CONCAT(IF(is_automatic, 'TRUE', CONCAT('(', same_o_n, ' OR ', same_l_n, ' OR ', same_l_o, ')')) SEPARATOR ' AND '),
    GROUP_CONCAT('(', same_o_n, ' OR ', IF(is_automatic, CONCAT('NOT (', is_of_mistake, ')'), same_l_o), ')' SEPARATOR ' AND '),
    GROUP_CONCAT(IF(is_key AND NOT is_text, NULL,
      CONCAT('l.', name, ' = IF(', is_of_mistake, IF(is_rounded, CONCAT(' AND NOT (', same_o_n, ')'), ''), ', o.', name, ', l.', name, ')')))
    INTO is_unchanged, is_reversed, assignments FROM fields;
  SET pairs = CONCAT(olds, ' STRAIGHT_JOIN ', news, ' ON n.lastwrite_run = o.lastwrite_run AND ', key_o_n);
  SET o_in_run = ' WHERE o.lastwrite_run = @lastwrite_run AND ';
  SET n_in_run = ' WHERE n.lastwrite_run = @lastwrite_run AND n.lastwrite_action = ''delete'' AND ';

  -- Later writes are found before any row changes. One that has led back to the old value is a conflict too: it may have taken 1 from a number
  -- to which the mistake had added 1. Afterwards, only a cascade of this load can give a locked row its old values.
  SELECT CONCAT('CASE WHEN l.', a_key, ' IS NULL THEN ''it was deleted later''',
    IFNULL(GROUP_CONCAT(' WHEN NOT (', same_o_n, ') AND ', may_be_undamaged, ' THEN ''the dump has rounded its FLOAT''' SEPARATOR ''), ''),
    ' WHEN ', is_reversed, ' OR NOT (', GROUP_CONCAT(IF(is_automatic, 'TRUE', CONCAT('(', same_o_n, ' OR ', same_l_n, ')')) SEPARATOR ' AND '),
    ') THEN ''it was changed later'' END') INTO obstacle FROM fields;
  CALL add_mark(target, CONCAT(pairs, ' LEFT JOIN ', live_name, ' l ON ', key_o_l), 'o', 'update', obstacle);
  CALL add_mark(target, CONCAT(olds, ' STRAIGHT_JOIN ', live_name, ' l ON ', key_o_l), 'o', 'insert', '''its key is in use again''');
  CALL add_mark(target, CONCAT(news, ' LEFT JOIN ', live_name, ' l ON ', key_n_live), 'n', 'delete',
    CONCAT('CASE WHEN l.', a_key, ' IS NULL THEN ''it was deleted later'' WHEN NOT (', equal_l_n, ') THEN ''it was changed later'' END'));

  -- Each statement compares the live row under its lock. With IGNORE, the server skips a row that would break a key or a constraint.
  CALL add_step(target, 'insert', TRUE, CONCAT('INSERT IGNORE INTO ', live_name, ' (', all_names, ') SELECT ', o_values, ' FROM ', olds,
    ' LEFT JOIN ', live_name, ' l ON ', key_o_l, o_in_run, 'o.lastwrite_action = ''insert'' AND o.lastwrite_cause IS NULL AND l.', a_key, ' IS NULL'));
  IF assignments IS NOT NULL THEN
    -- The count of an UPDATE IGNORE includes the skipped rows (measured with MariaDB 10.11), so the pending rows are counted around it.
    SET joined = CONCAT(pairs, ' STRAIGHT_JOIN ', live_name, ' l ON ', key_o_l);
    SET is_pending = CONCAT(o_in_run, 'o.lastwrite_cause IS NULL AND ', is_unchanged, ' AND NOT (', is_reversed, ')');
    CALL add_step(target, 'update', FALSE, CONCAT('SELECT COUNT(*) INTO @lastwrite_found FROM ', joined, is_pending, ' FOR UPDATE'));
    CALL add_step(target, 'update', FALSE, CONCAT('UPDATE IGNORE ', joined, ' SET ', assignments, is_pending));
    CALL add_step(target, 'update', FALSE, CONCAT('SELECT GREATEST(0, @lastwrite_found - COUNT(*)) INTO @lastwrite_changed FROM ', joined, is_pending));
  END IF;
  CALL add_step(target, 'delete', TRUE, CONCAT('DELETE FROM l USING ', news, ' STRAIGHT_JOIN ', live_name, ' l ON ', key_n_live,
    n_in_run, 'n.lastwrite_cause IS NULL AND ', equal_l_n));

  -- A row that is locked here gets no new child before the phase 'children' has looked for one.
  CALL add_step(target, 'lock', FALSE, CONCAT('SELECT COUNT(*) INTO @lastwrite_found FROM ', news, ' STRAIGHT_JOIN ', live_name, ' l ON ', key_n_live,
    n_in_run, 'TRUE FOR UPDATE'));
  CALL add_step(target, 'lock', FALSE, CONCAT('UPDATE ', news, ' SET lastwrite_cause = NULL', n_in_run, 'n.lastwrite_cause LIKE ''% refers to it'''));

  CALL add_step(target, 'withhold', FALSE, CONCAT('INSERT INTO results.withheld_', fill, '''insert'', IF(l.', a_key, ' IS NULL, ',
    'IFNULL(o.lastwrite_cause, @lastwrite_rejected), ''its key is in use again''), ', o_values, ' FROM ', olds, ' LEFT JOIN ', live_name, ' l ON ', key_o_l,
    o_in_run, 'o.lastwrite_action = ''insert'' AND (o.lastwrite_cause IS NOT NULL OR NOT (', equal_l_o, '))'));
  CALL add_step(target, 'withhold', FALSE, CONCAT('INSERT INTO results.withheld_', fill, '''update'', IFNULL(o.lastwrite_cause, @lastwrite_rejected), ',
    o_values, ' FROM ', pairs, ' LEFT JOIN ', live_name, ' l ON ', key_o_l,
    o_in_run, '(o.lastwrite_cause IS NOT NULL OR l.', a_key, ' IS NULL OR NOT (', is_reversed, '))'));
  CALL add_step(target, 'withhold', FALSE, CONCAT('INSERT INTO results.withheld_', fill, '''delete'', IFNULL(n.lastwrite_cause, @lastwrite_rejected), ',
    n_values, ' FROM ', news, ' LEFT JOIN ', live_name, ' l ON ', key_n_live, n_in_run, '(n.lastwrite_cause IS NOT NULL OR l.', a_key, ' IS NOT NULL)'));

  CALL add_step(target, 'reused', FALSE, CONCAT(olds, ' STRAIGHT_JOIN ', live_name, ' l ON ', key_o_l,
    o_in_run, 'o.lastwrite_action = ''insert'' AND NOT (', equal_l_o, ')'));
END;;

CREATE PROCEDURE add_recount(target INT, in_phase VARCHAR(10), live_name TEXT, digest LONGTEXT)
BEGIN
  CALL add_step(target, in_phase, FALSE, CONCAT('DELETE FROM live_counts_', target));
  CALL add_step(target, in_phase, FALSE, CONCAT('INSERT INTO live_counts_', target, ' SELECT ', digest, ', COUNT(*) FROM ', live_name, ' o GROUP BY 1'));
  CALL add_step(target, in_phase, FALSE, CONCAT('UPDATE counts_', target, ' c LEFT JOIN live_counts_', target,
    ' l ON l.digest = c.digest SET c.in_live = IFNULL(l.copies, 0) WHERE c.run = @lastwrite_run'));
END;;

-- Without a key, a row is its values. Equal rows count as one, and it is changed only if the live table has as many of them as the later one.
CREATE PROCEDURE add_keyless_steps(target INT, earlier TEXT, later TEXT)
BEGIN
  DECLARE counts TEXT DEFAULT CONCAT('counts_', target);
  DECLARE live_name, all_names, o_values, digest, fill, matches, obstacle LONGTEXT;
  SELECT live, column_names INTO live_name, all_names FROM targets WHERE number = target;
  SELECT GROUP_CONCAT('o.', name ORDER BY place),
    CONCAT('UNHEX(SHA2(CONCAT(', GROUP_CONCAT('IFNULL(SHA2(CAST(o.', name, IF(is_float, ' + 0e0', ''), ' AS BINARY), 256), ''-'')' ORDER BY place), '), 256))')
    INTO o_values, digest FROM fields;
  CALL run(CONCAT('DROP TEMPORARY TABLE IF EXISTS ', counts, ', live_', counts));
  CALL run(CONCAT('CREATE TEMPORARY TABLE live_', counts, ' (digest BINARY(32) PRIMARY KEY, copies INT) ENGINE = InnoDB'));
  CALL run(CONCAT('CREATE TEMPORARY TABLE ', counts, ' (run INT, digest BINARY(32), in_old INT, in_new INT, in_live INT,',
    ' PRIMARY KEY (run, digest)) ENGINE = InnoDB'));
  SET fill = CONCAT(target, ' (lastwrite_run, lastwrite_action, lastwrite_cause, lastwrite_digest, ', all_names, ') SELECT @lastwrite_run, ');
  SET matches = CONCAT(' o STRAIGHT_JOIN ', counts, ' c ON c.run = @lastwrite_run AND c.digest = ');

  CALL add_step(target, 'copy', FALSE, CONCAT('DELETE FROM ', earlier));
  CALL add_step(target, 'copy', FALSE, CONCAT('INSERT INTO ', earlier, ' (', all_names, ') SELECT ', all_names, ' FROM ', later));
  CALL add_step(target, 'compare', FALSE, CONCAT('INSERT INTO ', counts, ' SELECT @lastwrite_run, d, SUM(NOT is_new), SUM(is_new), 0 FROM (SELECT ', digest,
    ' AS d, 0 AS is_new FROM ', earlier, ' o UNION ALL SELECT ', digest, ', 1 FROM ', later, ' o) u GROUP BY d HAVING SUM(NOT is_new) <> SUM(is_new)'));
  CALL add_step(target, 'compare', FALSE, CONCAT('INSERT INTO old_', fill, '''insert'', NULL, c.digest, ', o_values, ' FROM ', earlier, matches, digest));
  CALL add_step(target, 'compare', FALSE, CONCAT('INSERT INTO new_', fill, '''delete'', NULL, c.digest, ', o_values, ' FROM ', later, matches, digest));
  CALL add_step(target, 'compare', FALSE, CONCAT('INSERT INTO tasks SELECT run, ', target, ', ''insert'', SUM(in_old) FROM ', counts,
    ' WHERE run = @lastwrite_run AND in_old > 0 GROUP BY run'));
  CALL add_step(target, 'compare', FALSE, CONCAT('INSERT INTO tasks SELECT run, ', target, ', ''delete'', SUM(in_new) FROM ', counts,
    ' WHERE run = @lastwrite_run AND in_new > 0 GROUP BY run'));

  -- The phase 'pairs' has just counted the live rows.
  SET obstacle = 'CASE WHEN c.in_live > c.in_new THEN ''equal rows were written later'' WHEN c.in_live < c.in_new THEN ''it was changed or deleted later'' END';
  CALL add_mark(target, CONCAT('old_', target, matches, 'o.lastwrite_digest'), 'o', 'insert', obstacle);
  CALL add_mark(target, CONCAT('new_', target, matches, 'o.lastwrite_digest'), 'o', 'delete', obstacle);

  CALL add_recount(target, 'count', live_name, digest);
  CALL add_step(target, 'delete', TRUE, CONCAT('DELETE FROM o USING ', live_name, matches, digest, ' WHERE c.in_live = c.in_new AND NOT EXISTS (SELECT 1',
    ' FROM new_', target, ' n WHERE n.lastwrite_run = c.run AND n.lastwrite_digest = c.digest AND n.lastwrite_cause IS NOT NULL)'));
  CALL add_step(target, 'insert', TRUE, CONCAT('INSERT IGNORE INTO ', live_name, ' (', all_names, ') SELECT ', o_values, ' FROM old_', target, matches,
    'o.lastwrite_digest WHERE o.lastwrite_run = c.run AND o.lastwrite_cause IS NULL AND c.in_live = c.in_new'));

  CALL add_recount(target, 'withhold', live_name, digest);
  CALL add_step(target, 'withhold', FALSE, CONCAT('INSERT INTO results.withheld_', fill, '''insert'', IF(c.in_live = c.in_new, ',
    'IFNULL(o.lastwrite_cause, @lastwrite_rejected), ''equal rows were written later''), c.digest, ', o_values, ' FROM old_', target, matches,
    'o.lastwrite_digest WHERE o.lastwrite_run = c.run AND (o.lastwrite_cause IS NOT NULL OR c.in_live <> c.in_old)'));
  CALL add_step(target, 'withhold', FALSE, CONCAT('INSERT INTO results.withheld_', fill, '''delete'', IFNULL(o.lastwrite_cause, ',
    '''equal rows were written later''), c.digest, ', o_values, ' FROM new_', target, matches,
    'o.lastwrite_digest WHERE o.lastwrite_run = c.run AND (o.lastwrite_cause IS NOT NULL OR c.in_old = 0 AND c.in_live > 0)'));

  -- Nothing shows which old row belongs to a new one. So an update is reversed only if every row is as the mistake has left it.
  CALL add_recount(target, 'pairs', live_name, digest);
  CALL add_step(target, 'pairs', FALSE, CONCAT('SELECT MAX(in_old > 0) AND MAX(in_new > 0), MAX(in_live <> in_new)',
    ' INTO @lastwrite_has_pairs, @lastwrite_found FROM ', counts, ' WHERE run = @lastwrite_run'));
END;;
