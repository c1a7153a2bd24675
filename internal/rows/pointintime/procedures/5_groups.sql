-- Rows that belong together are withheld together: the halves of a changed key, and a new parent with its new children.
-- Only an attempt shows which rows the server rejects. So the phase 'link' adds the groups of the withheld rows to held_groups,
-- and if there are new ones, the transaction starts again without them. The alias c is a row of the difference.

-- Derives from the table fields the expression that numbers the group of a row. A changed key is a delete and an insert, which agree in all columns
-- that the mistake has not assigned. Other rows may get the same number; they are then withheld without need, but listed.
CREATE PROCEDURE describe_groups(target INT)
BEGIN
  DECLARE has_key, is_key_assigned, is_key_rounded BOOL;
  SELECT MAX(is_key), MAX(is_key AND is_assigned), MAX(is_key AND is_rounded) INTO has_key, is_key_assigned, is_key_rounded FROM fields;
  UPDATE targets SET may_move_rows = NOT has_key OR is_key_assigned OR is_key_rounded, group_of_row = (
    SELECT CONCAT('CRC32(CONCAT(''-''', IFNULL(GROUP_CONCAT(', IFNULL(SHA2(CAST(c.', name, ' AS BINARY), 256), ''-'')' ORDER BY place SEPARATOR ''), ''), '))')
    FROM fields WHERE IF(is_key_assigned, NOT (is_assigned OR is_automatic OR is_rounded), is_key OR NOT has_key)) WHERE number = target;
END;;

-- Adds the step that holds the groups of the rows c. source is the rest of a query, up to the end of a WHERE clause.
CREATE PROCEDURE add_link(target INT, source LONGTEXT)
BEGIN
  CALL add_step(target, 'link', FALSE, CONCAT('INSERT IGNORE INTO held_groups SELECT c.lastwrite_run, ', target, ', ',
    (SELECT group_of_row FROM targets WHERE number = target), ' FROM ', source, ' AND c.lastwrite_run = @lastwrite_run'));
END;;

-- A parent that is not deleted keeps its children. The other direction is the phase 'children'.
CREATE PROCEDURE link_children(target INT, child_target INT, refers LONGTEXT)
BEGIN
  IF EXISTS (SELECT 1 FROM tasks WHERE number = child_target AND phase = 'delete') THEN
    CALL add_link(child_target, (SELECT CONCAT('new_', child_target, ' c STRAIGHT_JOIN ', live, ' l ON ', refers, ' STRAIGHT_JOIN results.withheld_', target,
      ' n ON ', key_n_l, ' WHERE n.lastwrite_run IN (', IFNULL((SELECT GROUP_CONCAT(run) FROM tasks WHERE number = target AND phase = 'delete'), 'NULL'),
      ') AND n.lastwrite_action = ''delete'' AND c.lastwrite_action = ''delete''') FROM targets WHERE number = target));
  END IF;
END;;

CREATE PROCEDURE add_group_steps(target INT)
BEGIN
  DECLARE held, marks, same_key, has_halves LONGTEXT;
  DECLARE moves_keys BOOL;
  SELECT CONCAT(' STRAIGHT_JOIN held_groups h ON h.run = c.lastwrite_run AND h.number = ', target, ' AND h.group_number = ', group_of_row),
    CONCAT(' USING (lastwrite_run, ', key_names, ')'), may_move_rows AND key_names IS NOT NULL INTO held, same_key, moves_keys FROM targets WHERE number = target;
  SET marks = CONCAT(' SET ?.lastwrite_cause = ''it belongs to another withheld row''',
    ' WHERE @lastwrite_held > 0 AND c.lastwrite_run = @lastwrite_run AND ?.lastwrite_cause IS NULL');
  CALL add_step(target, 'mark', FALSE, CONCAT('UPDATE old_', target, ' c', held, REPLACE(marks, '?', 'c')));
  CALL add_step(target, 'mark', FALSE, CONCAT('UPDATE new_', target, ' c', held, REPLACE(marks, '?', 'c')));

  IF moves_keys THEN
    SET has_halves = CONCAT(' WHERE (SELECT COUNT(*) FROM tasks t WHERE t.run = @lastwrite_run AND t.number = ', target, ' AND t.phase <> ''update'') = 2');
    CALL add_link(target, CONCAT('results.withheld_', target, ' c', has_halves));

    -- Where one row has taken the former key of another, the difference has an update, which belongs to both.
    CALL add_link(target, CONCAT('results.withheld_', target, ' o JOIN new_', target, ' c', same_key, has_halves));
    CALL add_step(target, 'mark', FALSE, CONCAT('UPDATE old_', target, ' o JOIN new_', target, ' c', same_key, held, REPLACE(marks, '?', 'o')));
  END IF;
END;;

-- Follows the last run, since a parent and its children can be in different ones. If there are new groups, it rolls the transaction back.
CREATE PROCEDURE hold_groups(OUT has_new_groups BOOL)
BEGIN
  DECLARE target INT;
  DECLARE all_groups LONGTEXT;
  SET @lastwrite_run = IF((SELECT SUM(withheld) FROM results.summary) > 0, (SELECT MAX(run) FROM tasks), NULL);
  WHILE @lastwrite_run IS NOT NULL DO
    SET target = (SELECT MIN(number) FROM tasks WHERE run = @lastwrite_run);
    WHILE target IS NOT NULL DO
      CALL perform(target, 'link');
      SET target = (SELECT MIN(number) FROM tasks WHERE run = @lastwrite_run AND number > target);
    END WHILE;
    SET @lastwrite_run = (SELECT MAX(run) FROM tasks WHERE run < @lastwrite_run);
  END WHILE;

  -- A variable outlasts the rollback.
  SELECT COUNT(*) > @lastwrite_held, GROUP_CONCAT('(', run, ',', number, ',', group_number, ')') INTO has_new_groups, all_groups FROM held_groups;
  IF has_new_groups THEN
    ROLLBACK;
    CALL run(CONCAT('INSERT IGNORE INTO held_groups VALUES ', all_groups));
  END IF;
END;;
