-- What the live definitions, triggers and foreign keys forbid or require.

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

  CALL refuse((SELECT CONCAT('the column ', MIN(name), ' of ', shown, ' was added later and would lose its values; lastwrite undo keeps it')
    FROM definitions WHERE is_replaced AND staged_kind IS NULL));
  CALL refuse((SELECT CONCAT('the column ', MIN(name), ' of ', shown, ' has another type now; take the rows from a copy (dump --into)')
    FROM definitions WHERE staged_kind <> live_kind OR refuses_null));
  CALL refuse((SELECT CONCAT(shown, ' has another primary key now; take the rows from a copy (dump --into)') FROM definitions WHERE keyed_in = 1 LIMIT 1));
END;;

-- The stage does not know the columns that were added after the mistake. A restored row gets their defaults, as it would have from ALTER TABLE.
CREATE PROCEDURE check_later_columns(target INT)
BEGIN
  DECLARE in_database, in_table VARCHAR(64);
  DECLARE shown, live_name, staged_names, key_join, without_default, is_written LONGTEXT;
  SELECT live_database, live_table, label, live, column_names, key_n_l INTO in_database, in_table, shown, live_name, staged_names, key_join
    FROM targets WHERE number = target;

  -- Without a constant default, nothing shows whether a client has written the column.
  SELECT MIN(IF(lacks_default, name, NULL)),
    GROUP_CONCAT(IF(lacks_default OR is_computed, 'TRUE', CONCAT('NOT CAST(l.', name, ' AS BINARY) <=> CAST(DEFAULT(l.', name, ') AS BINARY)')) SEPARATOR ' OR ')
    INTO without_default, is_written
    FROM (SELECT CONCAT('`', REPLACE(column_name, '`', '``'), '`') AS name, is_nullable = 'NO' AND column_default IS NULL AS lacks_default,
        UPPER(extra) LIKE '%DEFAULT_GENERATED%' AS is_computed
      FROM information_schema.columns WHERE table_schema = in_database AND table_name = in_table AND IFNULL(generation_expression, '') = '') live_columns
    WHERE LOCATE(CAST(LOWER(name) AS BINARY), CAST(LOWER(staged_names) AS BINARY)) = 0;

  -- INSERT IGNORE would make up a value.
  IF EXISTS (SELECT 1 FROM tasks WHERE number = target AND phase = 'insert') THEN
    CALL refuse(CONCAT('the later column ', without_default, ' of ', shown, ' has no value for the old rows; give it a default and load again'));
  END IF;
  IF is_written IS NOT NULL AND EXISTS (SELECT 1 FROM tasks WHERE number = target AND phase = 'delete') THEN
    CALL refuse(IF(key_join IS NULL, CONCAT(shown, ' has a later column and no primary key; take the rows from a copy (dump --into)'), NULL));
    CALL add_mark(target, CONCAT('new_', target, ' n STRAIGHT_JOIN ', live_name, ' l ON ', key_join), 'n', 'delete',
      CONCAT('IF(', is_written, ', ''it has a value in a later column'', NULL)'));
  END IF;
END;;

-- The old rows have fired their triggers once, and the other tables have those effects already.
CREATE PROCEDURE find_triggers(target INT)
BEGIN
  DECLARE in_database, in_table VARCHAR(64);
  DECLARE shown TEXT;
  SELECT live_database, live_table, label INTO in_database, in_table, shown FROM targets WHERE number = target;

  -- In MariaDB 12, event_manipulation can list several events (MariaDB/server sql/sql_show.cc store_trigger).
  INSERT INTO fired_triggers SELECT in_database, trigger_name, shown, CONCAT(' ', LOWER(action_statement), ' '), target
    FROM information_schema.triggers WHERE event_object_schema = in_database AND event_object_table = in_table
    AND EXISTS (SELECT 1 FROM tasks WHERE number = target AND LOCATE(CAST(UPPER(phase) AS BINARY), CAST(event_manipulation AS BINARY)) > 0)
    AND LOCATE('@lastwrite_is_loading', action_statement) = 0;
END;;

-- Forgets the triggers that can only add rows. One that names a routine, a view or another table with a trigger may do more through that.
CREATE PROCEDURE allow_triggers()
BEGIN
  DELETE FROM fired_triggers WHERE body NOT REGEXP '[^a-z0-9_](update|delete|replace|call)[[:space:]`"/]' AND NOT EXISTS (
    SELECT 1 FROM (
      SELECT CONVERT(LOWER(routine_name) USING utf8mb4) COLLATE utf8mb4_bin AS word, '' AS owner FROM information_schema.routines WHERE routine_schema <> 'sys'
      UNION SELECT LOWER(table_name), '' FROM information_schema.views WHERE table_schema <> 'sys'
      UNION SELECT LOWER(event_object_table), CONCAT(event_object_schema, '.', event_object_table) FROM information_schema.triggers
    ) AS code
    WHERE CAST(owner AS BINARY) <> CAST(label AS BINARY) AND LOCATE(word, body) > 0
    AND IF(word REGEXP '[^a-z0-9_]', TRUE, body REGEXP CONCAT('[^a-z0-9_]', word, '[^a-z0-9_]')));
END;;

-- Lists all triggers that stop the load, so that one round of changes is enough.
CREATE PROCEDURE check_triggers(may_fire BOOL)
BEGIN
  DECLARE target INT DEFAULT (SELECT MIN(number) FROM targets);
  WHILE target IS NOT NULL DO
    CALL find_triggers(target);
    SET target = (SELECT MIN(number) FROM targets WHERE number > target);
  END WHILE;
  IF may_fire AND @lastwrite_fire_triggers <=> 1 THEN CALL allow_triggers(); END IF;

  IF EXISTS (SELECT 1 FROM fired_triggers) THEN
    SELECT CONCAT(in_database, '.', name) AS `wrap in IF @lastwrite_is_loading IS NULL THEN ... END IF` FROM fired_triggers ORDER BY number, name;
    CALL refuse((SELECT CONCAT('the trigger ', name, ' of ', label, ' would fire',
      IF(@lastwrite_fire_triggers <=> 1, ' and firing is unsafe here', ''), '; wrap those above. See: lastwrite help manual undo')
      FROM fired_triggers ORDER BY number, name LIMIT 1));
  END IF;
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
  SELECT live_database, live_table, live, column_names, key_n_l INTO in_database, in_table, live_name, parent_names, key_join
    FROM targets WHERE number = target;
  SET reused = (SELECT body FROM steps WHERE number = target AND phase = 'reused');

  OPEN child_keys;
  each_key: LOOP
    FETCH child_keys INTO child_database, child_table, child, sets_null, refers, parent_list, parent_values, is_moved, is_taken, child_target;
    IF is_done THEN LEAVE each_key; END IF;
    IF key_join IS NULL THEN
      CALL refuse(CONCAT(in_database, '.', in_table, ' has children and no primary key; take the rows from a copy (dump --into)'));
    END IF;

    CALL link_children(target, child_target, refers);

    -- A row that refers only to itself has no child.
    SET is_itself = 'FALSE';
    IF child = live_name THEN
      SET is_itself = (SELECT GROUP_CONCAT('c.`', REPLACE(column_name, '`', '``'), '` = l.`', REPLACE(column_name, '`', '``'), '`' SEPARATOR ' AND ')
        FROM information_schema.columns WHERE table_schema = in_database AND table_name = in_table AND column_key = 'PRI');
    END IF;
    SET refers = CONCAT(' AND EXISTS (SELECT 1 FROM ', child, ' c WHERE ', refers, ' AND NOT (', is_itself, '))');
    SET marks = CONCAT(' n STRAIGHT_JOIN ', live_name, ' l ON ', key_join, ' SET n.lastwrite_cause = ',
      QUOTE(CONCAT('a row of ', child_database, '.', child_table, ' refers to it')), ' WHERE n.lastwrite_run = @lastwrite_run AND n.lastwrite_cause IS NULL AND ');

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

CREATE PROCEDURE prepare_changes(may_fire_triggers BOOL)
BEGIN
  DECLARE target INT DEFAULT (SELECT MIN(number) FROM targets);
  DECLARE EXIT HANDLER FOR SQLSTATE '45000' BEGIN END;
  CALL refuse(@lastwrite_refusal);

  INSERT INTO foreign_keys
    SELECT k.referenced_table_schema, k.referenced_table_name, k.table_schema, k.table_name, k.constraint_name,
      CONCAT('`', REPLACE(k.table_schema, '`', '``'), '`.`', REPLACE(k.table_name, '`', '``'), '`'),
      CONCAT('`', REPLACE(k.column_name, '`', '``'), '`'), CONCAT('`', REPLACE(k.referenced_column_name, '`', '``'), '`'),
      r.update_rule <=> 'SET NULL', r.update_rule IS NOT NULL
    FROM information_schema.key_column_usage k LEFT JOIN information_schema.referential_constraints r ON r.update_rule IN ('SET NULL', 'CASCADE')
      AND CAST(r.constraint_schema AS BINARY) = CAST(k.table_schema AS BINARY) AND CAST(r.table_name AS BINARY) = CAST(k.table_name AS BINARY)
      AND CAST(r.constraint_name AS BINARY) = CAST(k.constraint_name AS BINARY)
    WHERE k.referenced_table_name IS NOT NULL;

  CALL check_triggers(may_fire_triggers);
  WHILE target IS NOT NULL DO
    CALL check_later_columns(target);
    CALL check_rounding(target);
    CALL add_child_steps(target);
    CALL add_group_steps(target);
    SET target = (SELECT MIN(number) FROM targets WHERE number > target);
  END WHILE;
END;;
