-- These procedures take live tables from one state back to an earlier one, by changing only the rows that differ.
-- They first collect that difference in temporary tables, and then apply it in one transaction. The aliases are:
--   o  the old row, which is wanted     n  the new row, which is to be reversed     l  the live row
-- A run is a sequence of selected transactions without a good write between them.

CREATE PROCEDURE run(statement_text LONGTEXT)
BEGIN
  SET @lastwrite_text = statement_text;
  PREPARE lastwrite_step FROM @lastwrite_text;
  EXECUTE lastwrite_step;
  SET @lastwrite_rows = ROW_COUNT();
END;;

-- Ends the load, unless the reason is NULL. The text of a signal is too short for it.
CREATE PROCEDURE refuse(reason TEXT)
BEGIN
  IF reason IS NOT NULL THEN
    SET @lastwrite_refusal = IFNULL(@lastwrite_refusal, reason);
    SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'lastwrite: a check has failed';
  END IF;
END;;

CREATE PROCEDURE add_step(target INT, step_phase VARCHAR(10), counted BOOL, statement_text LONGTEXT)
BEGIN
  SET @lastwrite_steps = @lastwrite_steps + 1;
  INSERT INTO steps VALUES (target, step_phase, @lastwrite_steps, counted, statement_text);
END;;

-- Runs the statements of one phase. The rows that they change in the live table are added to @lastwrite_changed.
CREATE PROCEDURE perform(target INT, step_phase VARCHAR(10))
BEGIN
  DECLARE last_step INT DEFAULT 0;
  DECLARE counted BOOL;
  DECLARE statement_text LONGTEXT;
  each_step: LOOP
    SET last_step = (SELECT MIN(step) FROM steps WHERE number = target AND phase = step_phase AND step > last_step);
    IF last_step IS NULL THEN LEAVE each_step; END IF;
    SELECT is_counted, body INTO counted, statement_text FROM steps WHERE number = target AND phase = step_phase AND step = last_step;
    CALL run(statement_text);
    SET @lastwrite_changed = @lastwrite_changed + counted * @lastwrite_rows;
  END LOOP;
END;;

-- Fills the temporary table fields with the stored columns of a staged table. A collation can call two different strings equal.
CREATE PROCEDURE read_columns(staged_database VARCHAR(64), staged_table VARCHAR(64))
BEGIN
  DELETE FROM fields;
  INSERT INTO fields (place, plain_name, name, is_key, is_text, is_float, is_automatic, kind)
    SELECT ordinal_position, column_name, CONCAT('`', REPLACE(column_name, '`', '``'), '`'), column_key = 'PRI',
      collation_name IS NOT NULL OR data_type = 'json', data_type = 'float', LOWER(extra) LIKE '%on update%', LEFT(column_type, 20)
    FROM information_schema.columns
    WHERE table_schema = staged_database AND table_name = staged_table AND IFNULL(generation_expression, '') = '';

  UPDATE fields JOIN information_schema.statistics s ON s.table_schema = staged_database AND s.table_name = staged_table
    AND s.index_name = 'PRIMARY' AND CAST(s.column_name AS BINARY) = CAST(plain_name AS BINARY)
    SET key_place = s.seq_in_index, key_length = s.sub_part;

  UPDATE fields SET
    same_o_n = CONCAT('o.', name, ' <=> n.', name, IF(is_text, CONCAT(' AND CAST(o.', name, ' AS BINARY) <=> CAST(n.', name, ' AS BINARY)'), '')),
    same_l_n = CONCAT('l.', name, ' <=> n.', name, IF(is_text, CONCAT(' AND CAST(l.', name, ' AS BINARY) <=> CAST(n.', name, ' AS BINARY)'), '')),
    same_l_o = CONCAT('l.', name, ' <=> o.', name, IF(is_text, CONCAT(' AND CAST(l.', name, ' AS BINARY) <=> CAST(o.', name, ' AS BINARY)'), ''));
END;;

-- Prepares the statements for a table. They find the difference between the tables earlier and later, which are SQL names.
-- Without earlier, the phase 'copy' keeps a copy of later for that.
CREATE PROCEDURE add_table(target INT, staged_database VARCHAR(64), staged_table VARCHAR(64), earlier TEXT, later TEXT)
BEGIN
  DECLARE all_names, key_parts, copied, declared LONGTEXT;
  CALL read_columns(staged_database, staged_table);
  SELECT GROUP_CONCAT(name ORDER BY place), GROUP_CONCAT(IF(is_key, CONCAT(name, IFNULL(CONCAT('(', key_length, ')'), '')), NULL) ORDER BY key_place, place)
    INTO all_names, key_parts FROM fields;
  UPDATE targets SET column_names = all_names, key_names = (SELECT GROUP_CONCAT(IF(is_key, name, NULL) ORDER BY place) FROM fields),
    counter = (SELECT auto_increment FROM information_schema.tables WHERE table_schema = staged_database AND table_name = staged_table) WHERE number = target;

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

CREATE PROCEDURE add_keyed_steps(target INT, earlier TEXT, later TEXT)
BEGIN
  DECLARE olds TEXT DEFAULT CONCAT('old_', target, ' o');
  DECLARE news TEXT DEFAULT CONCAT('new_', target, ' n');
  DECLARE live_name, all_names, a_key, o_values, n_values, key_o_n, key_o_l, key_n_live, equal_o_n, equal_l_n, equal_l_o LONGTEXT;
  DECLARE is_unchanged, is_reversed, is_pending, assignments, pairs, joined, fill, o_in_run, n_in_run LONGTEXT;
  SELECT live, column_names INTO live_name, all_names FROM targets WHERE number = target;
  SELECT MIN(name), GROUP_CONCAT('o.', name, ' = n.', name SEPARATOR ' AND '), GROUP_CONCAT('o.', name, ' = l.', name SEPARATOR ' AND '),
    GROUP_CONCAT('n.', name, ' = l.', name SEPARATOR ' AND ') INTO a_key, key_o_n, key_o_l, key_n_live FROM fields WHERE is_key;
  SELECT GROUP_CONCAT('o.', name ORDER BY place), GROUP_CONCAT('n.', name ORDER BY place), GROUP_CONCAT(same_o_n SEPARATOR ' AND '),
    GROUP_CONCAT(same_l_n SEPARATOR ' AND '), GROUP_CONCAT(same_l_o SEPARATOR ' AND ') INTO o_values, n_values, equal_o_n, equal_l_n, equal_l_o FROM fields;
  UPDATE targets SET key_n_l = key_n_live WHERE number = target;
  SET fill = CONCAT(target, ' (lastwrite_run, lastwrite_action, lastwrite_cause, ', all_names, ') SELECT @lastwrite_run, ');

  CALL add_step(target, 'copy', FALSE, CONCAT('DELETE FROM o USING ', earlier, ' o LEFT JOIN ', later, ' n ON ', key_o_n, ' WHERE NOT (', equal_o_n, ')'));
  CALL add_step(target, 'copy', FALSE, CONCAT('INSERT IGNORE INTO ', earlier, ' (', all_names, ') SELECT ', all_names, ' FROM ', later));
  CALL add_step(target, 'compare', FALSE, CONCAT('INSERT INTO old_', fill, 'IF(n.', a_key, ' IS NULL, ''insert'', ''update''), NULL, ', o_values,
    ' FROM ', earlier, ' o LEFT JOIN ', later, ' n ON ', key_o_n, ' WHERE NOT (', equal_o_n, ')'));
  CALL add_step(target, 'compare', FALSE, CONCAT('INSERT INTO new_', fill, 'IF(o.', a_key, ' IS NULL, ''delete'', ''update''), NULL, ', n_values,
    ' FROM ', later, ' n LEFT JOIN ', earlier, ' o ON ', key_o_n, ' WHERE NOT (', equal_o_n, ')'));
  CALL add_step(target, 'compare', FALSE, CONCAT('INSERT INTO tasks SELECT @lastwrite_run, ', target, ', lastwrite_action, COUNT(*) FROM ', olds,
    ' WHERE lastwrite_run = @lastwrite_run GROUP BY lastwrite_action'));
  CALL add_step(target, 'compare', FALSE, CONCAT('INSERT INTO tasks SELECT @lastwrite_run, ', target, ', lastwrite_action, COUNT(*) FROM ', news,
    ' WHERE lastwrite_run = @lastwrite_run AND lastwrite_action = ''delete'' GROUP BY lastwrite_action'));

  -- An update is reversed by column, so that later writes of other columns stay. A column with ON UPDATE moves with any of those,
  -- so it is no conflict. It is always assigned, which keeps it from moving now.
  SELECT GROUP_CONCAT(IF(is_automatic, 'TRUE', CONCAT('(', same_o_n, ' OR ', same_l_n, ' OR ', same_l_o, ')')) SEPARATOR ' AND '),
    GROUP_CONCAT('(', same_o_n, ' OR ', IF(is_automatic, CONCAT('NOT (', same_l_n, ')'), same_l_o), ')' SEPARATOR ' AND '),
    GROUP_CONCAT(IF(is_key AND NOT is_text, NULL, CONCAT('l.', name, ' = IF(', same_l_n, ', o.', name, ', l.', name, ')')))
    INTO is_unchanged, is_reversed, assignments FROM fields;
  SET pairs = CONCAT(olds, ' STRAIGHT_JOIN ', news, ' ON n.lastwrite_run = o.lastwrite_run AND ', key_o_n);
  SET o_in_run = ' WHERE o.lastwrite_run = @lastwrite_run AND ';
  SET n_in_run = ' WHERE n.lastwrite_run = @lastwrite_run AND n.lastwrite_action = ''delete'' AND ';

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
  CALL add_step(target, 'lock', FALSE, CONCAT('UPDATE ', news, ' SET lastwrite_cause = NULL', n_in_run, 'TRUE'));

  CALL add_step(target, 'withhold', FALSE, CONCAT('INSERT INTO results.withheld_', fill, '''insert'', IF(l.', a_key, ' IS NULL, ',
    'IFNULL(o.lastwrite_cause, @lastwrite_rejected), ''its key is in use again''), ', o_values, ' FROM ', olds, ' LEFT JOIN ', live_name, ' l ON ', key_o_l,
    o_in_run, 'o.lastwrite_action = ''insert'' AND NOT (', equal_l_o, ')'));
  CALL add_step(target, 'withhold', FALSE, CONCAT('INSERT INTO results.withheld_', fill, '''update'', IF(l.', a_key, ' IS NULL, ''it was deleted later'', IF(',
    is_unchanged, ', IFNULL(o.lastwrite_cause, @lastwrite_rejected), ''it was changed later'')), ', o_values, ' FROM ', pairs,
    ' LEFT JOIN ', live_name, ' l ON ', key_o_l, o_in_run, '(l.', a_key, ' IS NULL OR NOT (', is_reversed, '))'));
  CALL add_step(target, 'withhold', FALSE, CONCAT('INSERT INTO results.withheld_', fill, '''delete'', IF(', equal_l_n,
    ', IFNULL(n.lastwrite_cause, @lastwrite_rejected), ''it was changed later''), ', n_values, ' FROM ', news, ' STRAIGHT_JOIN ', live_name, ' l ON ', key_n_live,
    n_in_run, 'TRUE'));

  CALL add_step(target, 'reused', FALSE, CONCAT(olds, ' STRAIGHT_JOIN ', live_name, ' l ON ', key_o_l,
    o_in_run, 'o.lastwrite_action = ''insert'' AND NOT (', equal_l_o, ')'));
END;;

-- Without a key, a row is its values. Equal rows count as one, and it is changed only if the live table has as many of them as the later one.
CREATE PROCEDURE add_keyless_steps(target INT, earlier TEXT, later TEXT)
BEGIN
  DECLARE counts TEXT DEFAULT CONCAT('counts_', target);
  DECLARE live_name, all_names, o_values, digest, fill, recount, matches LONGTEXT;
  SELECT live, column_names INTO live_name, all_names FROM targets WHERE number = target;
  SELECT GROUP_CONCAT('o.', name ORDER BY place),
    CONCAT('UNHEX(SHA2(CONCAT(', GROUP_CONCAT('IFNULL(SHA2(CAST(o.', name, IF(is_float, ' + 0e0', ''), ' AS BINARY), 256), ''-'')' ORDER BY place), '), 256))')
    INTO o_values, digest FROM fields;
  CALL run(CONCAT('DROP TEMPORARY TABLE IF EXISTS ', counts));
  CALL run(CONCAT('CREATE TEMPORARY TABLE ', counts, ' (run INT, digest BINARY(32), in_old INT, in_new INT, in_live INT, PRIMARY KEY (run, digest)) ENGINE = InnoDB'));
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

  SET recount = CONCAT('UPDATE ', counts, ' c LEFT JOIN (SELECT ', digest, ' AS d, COUNT(*) AS copies FROM ', live_name,
    ' o GROUP BY 1) l ON l.d = c.digest SET c.in_live = IFNULL(l.copies, 0) WHERE c.run = @lastwrite_run');
  CALL add_step(target, 'count', FALSE, recount);
  CALL add_step(target, 'delete', TRUE, CONCAT('DELETE FROM o USING ', live_name, matches, digest, ' WHERE c.in_live = c.in_new'));
  CALL add_step(target, 'insert', TRUE, CONCAT('INSERT IGNORE INTO ', live_name, ' (', all_names, ') SELECT ', o_values, ' FROM old_', target, matches,
    'o.lastwrite_digest WHERE o.lastwrite_run = c.run AND o.lastwrite_cause IS NULL AND c.in_live = c.in_new'));

  CALL add_step(target, 'withhold', FALSE, recount);
  CALL add_step(target, 'withhold', FALSE, CONCAT('INSERT INTO results.withheld_', fill, '''insert'', IF(c.in_live = c.in_new, ',
    'IFNULL(o.lastwrite_cause, @lastwrite_rejected), ''equal rows were written later''), c.digest, ', o_values, ' FROM old_', target, matches,
    'o.lastwrite_digest WHERE o.lastwrite_run = c.run AND c.in_live <> c.in_old'));
  CALL add_step(target, 'withhold', FALSE, CONCAT('INSERT INTO results.withheld_', fill, '''delete'', ''equal rows were written later'', c.digest, ', o_values,
    ' FROM new_', target, matches, 'o.lastwrite_digest WHERE o.lastwrite_run = c.run AND c.in_old = 0 AND c.in_live > 0'));

  -- Nothing shows which old row belongs to a new one. So an update is reversed only if every row is as the mistake has left it.
  CALL add_step(target, 'pairs', FALSE, recount);
  CALL add_step(target, 'pairs', FALSE, CONCAT('SELECT MAX(in_old > 0) AND MAX(in_new > 0), MAX(in_live <> in_new) INTO @lastwrite_has_pairs, @lastwrite_found FROM ',
    counts, ' WHERE run = @lastwrite_run'));
END;;

-- Refuses a live table that would not store the old rows exactly. IGNORE would adjust their values instead of failing.
CREATE PROCEDURE check_columns(target INT, staged_database VARCHAR(64), staged_table VARCHAR(64), is_replaced BOOL)
BEGIN
  DECLARE in_database, in_table VARCHAR(64);
  DECLARE shown, live_name, additions TEXT;
  DECLARE EXIT HANDLER FOR SQLSTATE '45000' BEGIN END;
  SELECT live_database, live_table, label, live INTO in_database, in_table, shown, live_name FROM targets WHERE number = target;

  DELETE FROM definitions;
  INSERT INTO definitions
    SELECT column_name, MIN(ordinal_position), MAX(IF(is_live, NULL, kind)), MAX(IF(is_live, kind, NULL)),
      MAX(NOT is_live AND is_nullable = 'YES') AND MAX(is_live AND is_nullable = 'NO'), SUM(column_key = 'PRI')
    FROM (
      SELECT column_name, ordinal_position, is_nullable, column_key, FALSE AS is_live, CONCAT_WS(' COLLATE ', column_type, collation_name) AS kind
        FROM information_schema.columns WHERE table_schema = staged_database AND table_name = staged_table AND IFNULL(generation_expression, '') = ''
      UNION ALL SELECT column_name, ordinal_position, is_nullable, column_key, TRUE, CONCAT_WS(' COLLATE ', column_type, collation_name)
        FROM information_schema.columns WHERE table_schema = in_database AND table_name = in_table AND IFNULL(generation_expression, '') = ''
    ) both_tables GROUP BY column_name;

  SELECT GROUP_CONCAT(' ADD `', REPLACE(name, '`', '``'), '` ', staged_kind, ' NULL' ORDER BY place) INTO additions FROM definitions WHERE live_kind IS NULL;
  IF additions IS NOT NULL THEN
    SELECT CONCAT('ALTER TABLE ', live_name, additions, ';') AS `to add the missing columns`;
    CALL refuse(CONCAT('a column of ', shown, ' was dropped or renamed later; add it or rename it and load again'));
  END IF;

  CALL refuse((SELECT CONCAT('the column ', MIN(name), ' of ', shown, ' was added later and would lose its values; extract --undo keeps it')
    FROM definitions WHERE is_replaced AND staged_kind IS NULL));
  CALL refuse((SELECT CONCAT('the column ', MIN(name), ' of ', shown, ' has another type now; take the rows from a copy (dump --into)')
    FROM definitions WHERE staged_kind <> live_kind OR refuses_null));
  CALL refuse((SELECT CONCAT(shown, ' has another primary key now; take the rows from a copy (dump --into)') FROM definitions WHERE keyed_in = 1 LIMIT 1));
END;;

-- The old rows have fired their triggers once, and the other tables have those effects already.
CREATE PROCEDURE check_triggers(target INT)
BEGIN
  DECLARE in_database, in_table VARCHAR(64);
  DECLARE shown, events TEXT;
  SELECT live_database, live_table, label INTO in_database, in_table, shown FROM targets WHERE number = target;
  SELECT GROUP_CONCAT(DISTINCT UPPER(phase)) INTO events FROM tasks WHERE number = target;
  CALL refuse((SELECT CONCAT('the trigger ', MIN(trigger_name), ' of ', shown, ' would fire; see Triggers in: lastwrite help live-tables')
    FROM information_schema.triggers WHERE event_object_schema = in_database AND event_object_table = in_table
    AND LOCATE(CAST(event_manipulation AS BINARY), CAST(events AS BINARY)) > 0 AND LOCATE('@lastwrite_is_loading', action_statement) = 0));
END;;

-- Adds the steps for the live foreign keys that refer to a table. The server keeps any row from losing its parent. These steps keep
-- its cascades away from later rows, and keep a restored child from a later row that has taken the key of its parent.
CREATE PROCEDURE add_child_steps(target INT)
BEGIN
  DECLARE is_done BOOL DEFAULT FALSE;
  DECLARE in_database, in_table, child_database, child_table VARCHAR(64);
  DECLARE child_target INT;
  DECLARE sets_null BOOL;
  DECLARE live_name, parent_names, key_join, reused, child, refers, parent_list, parent_values, is_moved, is_taken, is_itself, taken, marks LONGTEXT;
  DECLARE child_keys CURSOR FOR
    SELECT k.child_database, k.child_table, MAX(k.child), MAX(k.sets_null), GROUP_CONCAT('c.', child_column, ' = l.', parent_column SEPARATOR ' AND '),
      GROUP_CONCAT(parent_column), GROUP_CONCAT('o.', parent_column),
      GROUP_CONCAT(IF(LOCATE(parent_column, parent_names), CONCAT('NOT n.', parent_column, ' <=> l.', parent_column), 'FALSE') SEPARATOR ' OR '),
      GROUP_CONCAT('o.', child_column, ' = t.', parent_column SEPARATOR ' AND '),
      IF(MIN(LOCATE(child_column, t.column_names) > 0 AND LOCATE(parent_column, parent_names) > 0), MAX(t.number), NULL)
    FROM foreign_keys k LEFT JOIN targets t ON t.live_database = k.child_database AND t.live_table = k.child_table
    WHERE LOWER(k.parent_database) = LOWER(in_database) AND LOWER(k.parent_table) = LOWER(in_table) GROUP BY k.child_database, k.child_table, k.name;
  DECLARE CONTINUE HANDLER FOR NOT FOUND SET is_done = TRUE;
  SELECT live_database, live_table, live, column_names, key_n_l INTO in_database, in_table, live_name, parent_names, key_join FROM targets WHERE number = target;
  SET reused = (SELECT body FROM steps WHERE number = target AND phase = 'reused');

  OPEN child_keys;
  each_key: LOOP
    FETCH child_keys INTO child_database, child_table, child, sets_null, refers, parent_list, parent_values, is_moved, is_taken, child_target;
    IF is_done THEN LEAVE each_key; END IF;
    IF key_join IS NULL THEN
      CALL refuse(CONCAT(in_database, '.', in_table, ' has children and no primary key; take the rows from a copy (dump --into)'));
    END IF;

    -- A row that refers only to itself has no child.
    SET is_itself = 'FALSE';
    IF child = live_name THEN
      SET is_itself = (SELECT GROUP_CONCAT('c.`', REPLACE(column_name, '`', '``'), '` = l.`', REPLACE(column_name, '`', '``'), '`' SEPARATOR ' AND ')
        FROM information_schema.columns WHERE table_schema = in_database AND table_name = in_table AND column_key = 'PRI');
    END IF;
    SET refers = CONCAT(' AND EXISTS (SELECT 1 FROM ', child, ' c WHERE ', refers, ' AND NOT (', is_itself, '))');
    SET marks = CONCAT(' n STRAIGHT_JOIN ', live_name, ' l ON ', key_join, ' SET n.lastwrite_cause = ',
      QUOTE(CONCAT('a row of ', child_database, '.', child_table, ' refers to it')), ' WHERE n.lastwrite_run = @lastwrite_run AND ');

    CALL add_step(target, 'children', FALSE, CONCAT('UPDATE new_', target, marks, 'n.lastwrite_action = ''delete''', refers));
    IF sets_null THEN
      CALL add_step(target, 'mark', FALSE, CONCAT('SELECT COUNT(*) INTO @lastwrite_found FROM new_', target, ' n STRAIGHT_JOIN ', live_name, ' l ON ', key_join,
        ' WHERE n.lastwrite_run = @lastwrite_run FOR UPDATE'));
      CALL add_step(target, 'mark', FALSE, CONCAT('UPDATE old_', target, marks, '(', is_moved, ')', refers));
    END IF;

    IF child_target IS NOT NULL THEN
      SET taken = CONCAT('taken_', @lastwrite_steps);
      CALL run(CONCAT('DROP TEMPORARY TABLE IF EXISTS ', taken));
      CALL run(CONCAT('CREATE TEMPORARY TABLE ', taken, ' (lastwrite_number BIGINT AUTO_INCREMENT PRIMARY KEY, KEY (', parent_list, '))',
        ' ENGINE = InnoDB SELECT ', parent_list, ' FROM old_', target, ' LIMIT 0'));
      CALL add_step(child_target, 'mark', FALSE, CONCAT('INSERT INTO ', taken, ' (', parent_list, ') SELECT ', parent_values, ' FROM ', reused));
      CALL add_step(child_target, 'mark', FALSE, CONCAT('UPDATE old_', child_target, ' o STRAIGHT_JOIN ', taken, ' t ON ', is_taken,
        ' SET o.lastwrite_cause = ''the key of its parent is in use again'' WHERE o.lastwrite_run = @lastwrite_run'));
    END IF;
  END LOOP;
  CLOSE child_keys;
END;;

-- Reverses the run @lastwrite_run. A row may have to wait for another one, for its parent or for a unique value, so this repeats while rows change.
CREATE PROCEDURE reverse_run()
BEGIN
  DECLARE target, passes INT DEFAULT 0;
  DECLARE task_phase VARCHAR(10);
  DECLARE task_place, planned, changed, changed_before, withheld_now BIGINT DEFAULT 0;
  DECLARE shown TEXT;
  DELETE FROM current_tasks;

  -- Parents have lower numbers. Deletes come first and start with the children, because they free unique values.
  INSERT INTO current_tasks SELECT IF(phase = 'delete', -number, 2 * number + (phase = 'insert')), number, phase, 0 FROM tasks WHERE run = @lastwrite_run;
  SELECT SUM(row_count) INTO planned FROM tasks WHERE run = @lastwrite_run;

  SET target = (SELECT MIN(number) FROM current_tasks);
  WHILE target IS NOT NULL DO
    SET @lastwrite_has_pairs = FALSE;
    CALL perform(target, 'pairs');
    CALL refuse((SELECT CONCAT(label, ' has no primary key and its rows were changed later; take them from a copy (dump --into)')
      FROM targets WHERE number = target AND @lastwrite_has_pairs AND @lastwrite_found));
    CALL perform(target, 'mark');
    SET target = (SELECT MIN(number) FROM current_tasks WHERE number > target);
  END WHILE;

  REPEAT
    SET changed_before = changed, passes = passes + 1;
    SET target = (SELECT MIN(number) FROM current_tasks);
    WHILE target IS NOT NULL DO
      CALL perform(target, 'count');
      SET target = (SELECT MIN(number) FROM current_tasks WHERE number > target);
    END WHILE;

    SET task_place = (SELECT MIN(place) FROM current_tasks);
    WHILE task_place IS NOT NULL DO
      SET @lastwrite_changed = 0;
      SELECT number, phase INTO target, task_phase FROM current_tasks WHERE place = task_place;
      IF task_phase = 'delete' THEN
        CALL perform(target, 'lock');
        CALL perform(target, 'children');
      END IF;
      CALL perform(target, task_phase);
      UPDATE current_tasks SET row_count = row_count + @lastwrite_changed WHERE place = task_place;
      SET changed = changed + @lastwrite_changed, task_place = (SELECT MIN(place) FROM current_tasks WHERE place > task_place);
    END WHILE;
  UNTIL changed = changed_before OR changed >= planned OR passes = 100 END REPEAT;

  SET target = (SELECT MIN(number) FROM current_tasks);
  WHILE target IS NOT NULL DO
    CALL perform(target, 'withhold');
    CALL run(CONCAT('SELECT COUNT(*) INTO @lastwrite_found FROM results.withheld_', target, ' WHERE lastwrite_run = @lastwrite_run'));
    SET withheld_now = @lastwrite_found, shown = (SELECT label FROM targets WHERE number = target);

    -- A row that was changed and is still not the old one has got a wrong value, as from a trigger.
    SELECT SUM(row_count) INTO changed FROM current_tasks WHERE number = target;
    IF changed + withheld_now > (SELECT SUM(row_count) FROM tasks WHERE run = @lastwrite_run AND number = target) THEN
      CALL refuse(CONCAT('a row of ', shown, ' did not get its old values; take the rows from a copy (dump --into)'));
    END IF;
    SET @lastwrite_has_pairs = FALSE;
    IF withheld_now > 0 THEN CALL perform(target, 'pairs'); END IF;
    CALL refuse(IF(@lastwrite_has_pairs, CONCAT(shown, ' has no primary key and rejects an old row; take the rows from a copy (dump --into)'), NULL));

    UPDATE results.summary JOIN (SELECT SUM(IF(phase = 'insert', row_count, 0)) AS i, SUM(IF(phase = 'update', row_count, 0)) AS u,
      SUM(IF(phase = 'delete', row_count, 0)) AS d FROM current_tasks WHERE number = target) counted
      SET inserted = inserted + i, updated = updated + u, deleted = deleted + d, withheld = withheld + withheld_now WHERE number = target;
    SET target = (SELECT MIN(number) FROM current_tasks WHERE number > target);
  END WHILE;
END;;

-- A replacement does not leave a row out, unless a client has written it during the load.
CREATE PROCEDURE refuse_obstacles()
BEGIN
  DECLARE target INT DEFAULT (SELECT MIN(number) FROM results.summary WHERE withheld > 0);
  WHILE target IS NOT NULL DO
    CALL run(CONCAT('SELECT COUNT(*), MIN(lastwrite_cause) INTO @lastwrite_found, @lastwrite_cause FROM results.withheld_', target,
      ' WHERE lastwrite_cause = @lastwrite_rejected OR lastwrite_cause LIKE ''% refers to it'''));
    CALL refuse((SELECT CONCAT(@lastwrite_found, ' of the rows of ', label, ' cannot be replaced: ', @lastwrite_cause,
      '; see lastwrite help live-tables') FROM targets WHERE number = target AND @lastwrite_found > 0));
    SET target = (SELECT MIN(number) FROM results.summary WHERE withheld > 0 AND number > target);
  END WHILE;
END;;

CREATE PROCEDURE prepare_changes(fires_triggers BOOL)
BEGIN
  DECLARE target INT DEFAULT (SELECT MIN(number) FROM targets);
  DECLARE EXIT HANDLER FOR SQLSTATE '45000' BEGIN END;
  CALL refuse(@lastwrite_refusal);

  INSERT INTO foreign_keys
    SELECT k.referenced_table_schema, k.referenced_table_name, k.table_schema, k.table_name, k.constraint_name,
      CONCAT('`', REPLACE(k.table_schema, '`', '``'), '`.`', REPLACE(k.table_name, '`', '``'), '`'),
      CONCAT('`', REPLACE(k.column_name, '`', '``'), '`'), CONCAT('`', REPLACE(k.referenced_column_name, '`', '``'), '`'), FALSE
    FROM information_schema.key_column_usage k WHERE k.referenced_table_name IS NOT NULL;
  UPDATE foreign_keys k JOIN information_schema.referential_constraints r ON r.update_rule = 'SET NULL'
    AND CAST(r.constraint_schema AS BINARY) = CAST(k.child_database AS BINARY) AND CAST(r.constraint_name AS BINARY) = CAST(k.name AS BINARY)
    SET k.sets_null = TRUE;

  WHILE target IS NOT NULL DO
    IF NOT fires_triggers THEN CALL check_triggers(target); END IF;
    CALL add_child_steps(target);
    SET target = (SELECT MIN(number) FROM targets WHERE number > target);
  END WHILE;
END;;

-- The only transaction that writes live tables. The rows of summary commit with it, and show a later load that it has.
CREATE PROCEDURE apply_changes(is_replaced BOOL)
BEGIN
  DECLARE tries, error_number INT DEFAULT 0;
  DECLARE is_conflict BOOL;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN
    GET DIAGNOSTICS CONDITION 1 @lastwrite_error = MESSAGE_TEXT;
    ROLLBACK;
    SET @lastwrite_refusal = IFNULL(@lastwrite_refusal, @lastwrite_error);
  END;

  -- The client may have continued after an error, or reconnected. The staged tables are then incomplete.
  CALL refuse(IF(@lastwrite_errors <=> 0, @lastwrite_refusal, 'an earlier statement has failed'));

  SET @lastwrite_rejected = 'it lacks its parent or breaks a unique key or a check';
  REPEAT BEGIN
    -- A deadlock, a lock wait timeout, or a conflict with another Galera node, which can also look like a killed query.
    DECLARE EXIT HANDLER FOR 1020, 1205, 1213, 1317 BEGIN
      GET DIAGNOSTICS CONDITION 1 error_number = MYSQL_ERRNO;
      ROLLBACK;
      CALL refuse(IF(error_number = 1317 AND @galera IS NULL, 'the load was interrupted', NULL));
      SET is_conflict = TRUE;
      DO SLEEP(RAND() / 5);
    END;
    SET is_conflict = FALSE, tries = tries + 1;

    -- This level locks only the rows that change.
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
    START TRANSACTION;
    INSERT INTO results.summary SELECT number, label, 0, 0, 0, 0, NULL FROM targets;
    SET @lastwrite_run = (SELECT MAX(run) FROM tasks);
    WHILE @lastwrite_run IS NOT NULL DO
      CALL reverse_run();
      SET @lastwrite_run = (SELECT MAX(run) FROM tasks WHERE run < @lastwrite_run);
    END WHILE;
    IF is_replaced THEN CALL refuse_obstacles(); END IF;
    UPDATE results.summary SET withheld_rows_in = CONCAT('results.withheld_', number) WHERE withheld > 0;
    COMMIT;
  END; UNTIL NOT is_conflict OR tries = 50 END REPEAT;

  CALL refuse(IF(is_conflict, 'other clients wrote the same rows during each of 50 tries; pause them and load again', NULL));
  SET @lastwrite_is_applied = TRUE;
END;;

-- Prints the first withheld rows of each table, and drops the tables that have none. TRUNCATE also resets a counter, which only ALTER can raise.
CREATE PROCEDURE report()
BEGIN
  DECLARE target INT DEFAULT (SELECT MIN(number) FROM results.summary);
  DECLARE in_database, in_table VARCHAR(64);
  WHILE target IS NOT NULL DO
    SELECT live_database, live_table INTO in_database, in_table FROM targets WHERE number = target;
    SELECT CONCAT('ALTER TABLE ', live, ' AUTO_INCREMENT = ', counter, ';') AS `to keep the numbers of deleted rows unused` FROM targets
      WHERE number = target AND counter > (SELECT auto_increment FROM information_schema.tables WHERE table_schema = in_database AND table_name = in_table);

    IF (SELECT withheld FROM results.summary WHERE number = target) = 0 THEN
      CALL run(CONCAT('DROP TABLE results.withheld_', target));
    ELSE
      CALL run((SELECT CONCAT('SELECT ', QUOTE(label), ' AS withheld_in, ', IFNULL(key_names, column_names),
        ', lastwrite_action AS action, lastwrite_cause AS cause FROM results.withheld_', target, ' LIMIT 10') FROM targets WHERE number = target));
    END IF;
    SET target = (SELECT MIN(number) FROM results.summary WHERE number > target);
  END WHILE;
END;;
