-- The transaction, and its report.

-- Reverses the run @lastwrite_run. A row may have to wait for another one, for its parent or for a unique value, so this repeats while rows change.
CREATE PROCEDURE reverse_run()
BEGIN
  DECLARE target, passes INT DEFAULT 0;
  DECLARE task_phase VARCHAR(10);
  DECLARE task_place, planned, changed, changed_before, inserted_now, updated_now, deleted_now, withheld_now, unaccounted BIGINT DEFAULT 0;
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
    SET unaccounted = (SELECT SUM(row_count) FROM tasks WHERE run = @lastwrite_run AND number = target) - changed - withheld_now;
    IF unaccounted < 0 THEN
      CALL refuse(CONCAT('a row of ', shown, ' did not get its old values; take the rows from a copy (dump --into)'));
    END IF;
    SET @lastwrite_has_pairs = FALSE;
    IF withheld_now > 0 THEN CALL perform(target, 'pairs'); END IF;
    CALL refuse(IF(@lastwrite_has_pairs, CONCAT(shown, ' has no primary key and rejects an old row; take the rows from a copy (dump --into)'), NULL));

    -- Each row is changed or listed. The exception has got its old values by a cascade from its parent, which no statement counts.
    IF unaccounted > 0 AND NOT EXISTS (SELECT 1 FROM foreign_keys k JOIN targets t ON t.live_database = k.child_database AND t.live_table = k.child_table
      WHERE t.number = target AND k.follows_updates) THEN
      CALL refuse(CONCAT(unaccounted, ' of the rows of ', shown, ' would be neither changed nor listed; pause its writers and load again'));
    END IF;

    SELECT SUM(IF(phase = 'insert', row_count, 0)), SUM(IF(phase = 'update', row_count, 0)), SUM(IF(phase = 'delete', row_count, 0))
      INTO inserted_now, updated_now, deleted_now FROM current_tasks WHERE number = target;
    UPDATE results.summary SET inserted = inserted + inserted_now, updated = updated + updated_now + unaccounted, deleted = deleted + deleted_now,
      withheld = withheld + withheld_now WHERE number = target;
    SET target = (SELECT MIN(number) FROM current_tasks WHERE number > target);
  END WHILE;
END;;

CREATE PROCEDURE print_withheld(target INT)
BEGIN
  CALL run((SELECT CONCAT('SELECT ', QUOTE(label), ' AS withheld_in, ', IFNULL(key_names, column_names),
    ', lastwrite_action AS action, lastwrite_cause AS cause FROM results.withheld_', target, ' LIMIT 10') FROM targets WHERE number = target));
END;;

-- A replacement does not leave a row out, unless a client has written it during the load.
CREATE PROCEDURE refuse_obstacles()
BEGIN
  DECLARE target INT DEFAULT (SELECT MIN(number) FROM results.summary WHERE withheld > 0);
  WHILE target IS NOT NULL DO
    CALL run(CONCAT('SELECT COUNT(*), MIN(lastwrite_cause) INTO @lastwrite_found, @lastwrite_cause FROM results.withheld_', target,
      ' WHERE lastwrite_cause = @lastwrite_rejected OR lastwrite_cause LIKE ''% refers to it'''));
    IF @lastwrite_found > 0 THEN
      CALL print_withheld(target);
      CALL refuse((SELECT CONCAT(@lastwrite_found, ' of the rows of ', label, ' cannot be replaced: ', @lastwrite_cause, '; lastwrite undo withholds such rows')
        FROM targets WHERE number = target));
    END IF;
    SET target = (SELECT MIN(number) FROM results.summary WHERE withheld > 0 AND number > target);
  END WHILE;
END;;

-- The only transaction that writes live tables. The rows of summary commit with it, and show a later load that it has.
CREATE PROCEDURE apply_changes(is_replaced BOOL)
BEGIN
  DECLARE tries, error_number INT DEFAULT 0;
  DECLARE is_conflict, has_new_groups BOOL;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN
    GET DIAGNOSTICS CONDITION 1 @lastwrite_error = MESSAGE_TEXT;
    ROLLBACK;

    -- An error of COMMIT does not prove that it failed.
    IF tries > 0 AND EXISTS (SELECT 1 FROM results.summary) THEN
      SET @lastwrite_is_applied = TRUE;
    ELSE
      SET @lastwrite_refusal = IFNULL(@lastwrite_refusal, @lastwrite_error);
    END IF;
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
    SET is_conflict = FALSE, has_new_groups = FALSE, tries = tries + 1;
    SET time_zone = '+00:00'; -- a conflict may have ended the steps of add_zone_steps
    SET @lastwrite_held = (SELECT COUNT(*) FROM held_groups);

    START TRANSACTION;
    INSERT INTO results.summary SELECT number, label, 0, 0, 0, 0, NULL FROM targets;
    SET @lastwrite_run = (SELECT MAX(run) FROM tasks);
    WHILE @lastwrite_run IS NOT NULL DO
      CALL reverse_run();
      SET @lastwrite_run = (SELECT MAX(run) FROM tasks WHERE run < @lastwrite_run);
    END WHILE;
    IF is_replaced THEN CALL refuse_obstacles(); ELSE CALL hold_groups(has_new_groups); END IF;
    UPDATE results.summary SET withheld_rows_in = CONCAT('results.withheld_', number) WHERE withheld > 0;
    COMMIT;
  END; UNTIL NOT (is_conflict OR has_new_groups) OR tries = 50 END REPEAT;

  CALL refuse(IF(is_conflict, 'other clients wrote the same rows during each of 50 tries; pause them and load again', NULL));
  CALL refuse(IF(has_new_groups, 'a long chain of rows depends on a withheld one; take the rows from a copy (dump --into)', NULL));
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
      CALL print_withheld(target);
    END IF;
    SET target = (SELECT MIN(number) FROM results.summary WHERE number > target);
  END WHILE;
END;;
