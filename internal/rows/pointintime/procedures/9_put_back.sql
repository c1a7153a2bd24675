-- Rows from a backup alone. The live table is the later state, and these procedures take out of the difference what is to stay as it is.

-- Keeps the old rows that meet the operator's condition. A mistake in it is a refusal, after which the load leaves nothing behind.
CREATE PROCEDURE apply_condition(target INT, row_condition LONGTEXT)
BEGIN
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN
    GET DIAGNOSTICS CONDITION 1 @lastwrite_error = MESSAGE_TEXT, @lastwrite_found = MYSQL_ERRNO;
    SET @lastwrite_refusal = (SELECT CONCAT('--where fails for ', label, ': ', @lastwrite_error,
      IF(@lastwrite_found = 1054, '; it applies to each table: select only those with its columns', '')) FROM targets WHERE number = target);
  END;
  CALL run(CONCAT('DELETE FROM old_', target, ' WHERE (', row_condition, CHAR(10 USING utf8mb4), ') IS NOT TRUE'));
END;;

-- Records both versions of the rows that differ, and never deletes a live row.
CREATE PROCEDURE narrow_keyed(target INT, takes_all BOOL)
BEGIN
  DECLARE differing TEXT DEFAULT CONCAT('results.differing_', target);
  DECLARE all_names, key_list, fill LONGTEXT;
  SELECT column_names, key_names INTO all_names, key_list FROM targets WHERE number = target;
  CALL check_rounding(target); -- a rounded key would look like a missing row
  CALL run(CONCAT('DELETE FROM n USING new_', target, ' n LEFT JOIN old_', target, ' o USING (lastwrite_run, ', key_list, ')',
    ' WHERE NOT (o.lastwrite_action <=> ''update'')'));

  CALL run(CONCAT('INSERT INTO differences SELECT ', target, ', COUNT(IF(lastwrite_action = ''insert'', 1, NULL)),',
    ' COUNT(IF(lastwrite_action = ''update'', 1, NULL)) FROM old_', target));
  IF (SELECT differing_rows FROM differences WHERE number = target) > 0 THEN
    SET fill = CONCAT('INSERT INTO ', differing, ' (lastwrite_run, lastwrite_action, ', all_names, ') SELECT ');
    CALL run(CONCAT('CREATE TABLE ', differing, ' LIKE old_', target));
    CALL run(CONCAT(fill, '1, ''backup'', ', all_names, ' FROM old_', target, ' WHERE lastwrite_action = ''update'''));
    CALL run(CONCAT(fill, '2, ''live'', ', all_names, ' FROM new_', target));
  END IF;

  IF NOT takes_all THEN
    CALL run(CONCAT('DELETE FROM old_', target, ' WHERE lastwrite_action = ''update'''));
    CALL run(CONCAT('DELETE FROM new_', target));
  END IF;
END;;

-- Without a key, a changed row looks like a missing one and a new one. So if there is a new one, the missing ones need the operator's request.
CREATE PROCEDURE narrow_keyless(target INT, takes_all BOOL)
BEGIN
  DECLARE counts TEXT DEFAULT CONCAT('counts_', target);
  DECLARE lacks_old TEXT DEFAULT CONCAT(' LEFT JOIN old_', target, ' o ON o.lastwrite_run = @lastwrite_run AND o.lastwrite_digest = ');
  DECLARE marks TEXT DEFAULT ' SET lastwrite_cause = ''without a primary key it may only have been changed''';
  DECLARE has_new_rows BOOL;
  CALL run(CONCAT('SELECT COUNT(*) INTO @lastwrite_found FROM ', counts, ' WHERE in_new > in_old'));
  SET has_new_rows = @lastwrite_found > 0;

  CALL run(CONCAT('DELETE FROM o USING old_', target, ' o JOIN ', counts, ' c ON c.run = o.lastwrite_run AND c.digest = o.lastwrite_digest',
    ' WHERE c.in_new > c.in_old'));
  CALL run(CONCAT('DELETE FROM c USING ', counts, ' c', lacks_old, 'c.digest WHERE o.lastwrite_digest IS NULL'));
  CALL run(CONCAT('DELETE FROM n USING new_', target, ' n', lacks_old, 'n.lastwrite_digest WHERE o.lastwrite_digest IS NULL'));
  CALL run(CONCAT('INSERT INTO differences SELECT ', target, ', IFNULL(SUM(in_old - in_new), 0), NULL FROM ', counts));

  IF has_new_rows AND NOT takes_all THEN
    CALL run(CONCAT('UPDATE old_', target, marks));
    CALL run(CONCAT('UPDATE new_', target, marks));
    CALL add_step(target, 'pairs', FALSE, 'SET @lastwrite_has_pairs = FALSE'); -- no row of it changes, so no pair can be torn apart
  END IF;
END;;

CREATE PROCEDURE narrow(target INT, takes_all BOOL)
BEGIN
  DECLARE EXIT HANDLER FOR SQLSTATE '45000' BEGIN END;
  IF (SELECT key_names FROM targets WHERE number = target) IS NULL THEN
    CALL narrow_keyless(target, takes_all);
  ELSE
    CALL narrow_keyed(target, takes_all);
  END IF;

  -- What is left to delete are equal rows without a key, of which the old ones have more copies.
  DELETE FROM tasks WHERE number = target;
  CALL run(CONCAT('INSERT INTO tasks SELECT @lastwrite_run, ', target, ', lastwrite_action, COUNT(*) FROM old_', target, ' GROUP BY lastwrite_action'));
  CALL run(CONCAT('INSERT INTO tasks SELECT @lastwrite_run, ', target, ', lastwrite_action, COUNT(*) FROM new_', target,
    ' WHERE lastwrite_action = ''delete'' GROUP BY lastwrite_action'));
END;;

-- Follows narrow. It adds an update for each row whose reference is NULL now, and leads to a missing row in the backup.
-- Its old and its new row differ only in the reference, so later writes of the other columns stay.
CREATE PROCEDURE relink(target INT, child_columns TEXT, parent INT, parent_columns TEXT, clearing TEXT)
BEGIN
  DECLARE differing TEXT DEFAULT CONCAT('results.differing_', target);
  DECLARE all_names, key_list, fill LONGTEXT;
  SELECT column_names, key_names INTO all_names, key_list FROM targets WHERE number = target;

  IF (SELECT differing_rows FROM differences WHERE number = target) > 0 THEN
    DROP TEMPORARY TABLE IF EXISTS cleared;
    CALL run(CONCAT('CREATE TEMPORARY TABLE cleared LIKE ', differing));
    CALL run(CONCAT('INSERT INTO cleared SELECT * FROM ', differing, ' WHERE lastwrite_run = 1',
      ' AND (', child_columns, ') IN (SELECT ', parent_columns, ' FROM old_', parent, ' WHERE lastwrite_run = 1 AND lastwrite_action = ''insert'')',
      ' AND (', key_list, ') IN (SELECT ', key_list, ' FROM ', differing, ' WHERE lastwrite_run = 2 AND COALESCE(', child_columns, ') IS NULL)'));

    -- Another foreign key may have added the row already.
    SET fill = CONCAT(target, ' (lastwrite_run, lastwrite_action, ', all_names, ') SELECT 1, ''update'', ', all_names, ' FROM cleared');
    CALL run(CONCAT('INSERT IGNORE INTO old_', fill));
    CALL run(CONCAT('INSERT IGNORE INTO new_', fill));
    CALL run(CONCAT('UPDATE new_', target, ' SET ', clearing, ' WHERE (', key_list, ') IN (SELECT ', key_list, ' FROM cleared)'));
    CALL run(CONCAT('REPLACE INTO tasks SELECT 1, ', target, ', ''update'', COUNT(*) FROM new_', target, ' HAVING COUNT(*) > 0'));
  END IF;
END;;

-- Prints the counts, and the keys of the first rows that differ.
CREATE PROCEDURE print_differences(are_kept BOOL)
BEGIN
  DECLARE target INT DEFAULT (SELECT MIN(number) FROM differences WHERE differing_rows > 0);
  SELECT label AS `table`, missing_rows AS missing, IFNULL(CAST(differing_rows AS CHAR), 'no key') AS differing,
    IF(are_kept AND differing_rows > 0, CONCAT('results.differing_', number), '') AS `see` FROM differences JOIN targets USING (number) ORDER BY number;

  WHILE target IS NOT NULL DO
    CALL run((SELECT CONCAT('SELECT ', QUOTE(label), ' AS differs_in, ', key_names, ' FROM results.differing_', target, ' WHERE lastwrite_run = 1 LIMIT 10')
      FROM targets WHERE number = target));
    IF (SELECT differing_rows FROM differences WHERE number = target) > 10 THEN
      SELECT CONCAT('and ', differing_rows - 10, ' more') AS not_listed FROM differences WHERE number = target;
    END IF;
    SET target = (SELECT MIN(number) FROM differences WHERE differing_rows > 0 AND number > target);
  END WHILE;
END;;
