-- On Galera, a conflict can end the client's session in spite of any handler. The difference is in temporary tables, so a retry needs a copy.

CREATE PROCEDURE copy_table(table_name TEXT, is_restored BOOL)
BEGIN
  IF is_restored THEN
    CALL run(CONCAT('DROP TEMPORARY TABLE IF EXISTS ', table_name));
    CALL run(CONCAT('CREATE TEMPORARY TABLE ', table_name, ' LIKE kept_', table_name));
    CALL run(CONCAT('INSERT INTO ', table_name, ' SELECT * FROM kept_', table_name));
  ELSE
    CALL run(CONCAT('CREATE TABLE kept_', table_name, ' LIKE ', table_name));
    CALL run(CONCAT('INSERT INTO kept_', table_name, ' SELECT * FROM ', table_name));
  END IF;
END;;

CREATE PROCEDURE copy_difference(is_restored BOOL)
BEGIN
  DECLARE target INT DEFAULT (SELECT MIN(number) FROM targets);
  CALL copy_table('steps', is_restored);
  CALL copy_table('tasks', is_restored);
  SET @lastwrite_steps = (SELECT MAX(step) FROM steps);

  WHILE target IS NOT NULL DO
    CALL copy_table(CONCAT('old_', target), is_restored);
    CALL copy_table(CONCAT('new_', target), is_restored);
    IF (SELECT key_names IS NULL FROM targets WHERE number = target) THEN
      CALL copy_table(CONCAT('counts_', target), is_restored);
      CALL copy_table(CONCAT('live_counts_', target), is_restored);
    END IF;
    SET target = (SELECT MIN(number) FROM targets WHERE number > target);
  END WHILE;
END;;
