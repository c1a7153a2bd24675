-- The procedures run in UTC, where each TIMESTAMP has one text. A stored generated column may need another zone.

-- Makes the steps that a phase has so far run in a zone. Step 1 precedes them: it was the first of all, and so belongs to another phase.
CREATE PROCEDURE enclose_in_zone(target INT, in_phase VARCHAR(10), zone TEXT)
BEGIN
  INSERT INTO steps VALUES (target, in_phase, 1, FALSE, CONCAT('SET time_zone = ', QUOTE(zone)));
  CALL add_step(target, in_phase, FALSE, 'SET time_zone = ''+00:00''');
END;;

-- Follows add_table, whose fields it uses. MySQL evaluates IF with the text of a TIMESTAMP, which is ambiguous for an hour in each year.
-- So its UPDATE stays in UTC, and a second one assigns each column to itself. MariaDB would not write such a row, and has no such hour.
CREATE PROCEDURE add_zone_steps(target INT, zone TEXT, is_mariadb BOOL)
BEGIN
  DECLARE key_o_l, assignments LONGTEXT;
  SELECT GROUP_CONCAT(IF(is_key, CONCAT('o.', name, ' = l.', name), NULL) SEPARATOR ' AND '), GROUP_CONCAT('l.', name, ' = l.', name)
    INTO key_o_l, assignments FROM fields;

  CALL enclose_in_zone(target, 'insert', zone);
  IF is_mariadb THEN
    CALL enclose_in_zone(target, 'update', zone);
  ELSEIF key_o_l IS NOT NULL AND zone <> '+00:00' THEN
    CALL add_step(target, 'update', FALSE, CONCAT('SET time_zone = ', QUOTE(zone)));
    CALL add_step(target, 'update', FALSE, CONCAT('UPDATE old_', target, ' o STRAIGHT_JOIN ', (SELECT live FROM targets WHERE number = target), ' l ON ', key_o_l,
      ' SET ', assignments, ' WHERE o.lastwrite_run = @lastwrite_run AND o.lastwrite_action = ''update'' AND o.lastwrite_cause IS NULL'));
    CALL add_step(target, 'update', FALSE, 'SET time_zone = ''+00:00''');
  END IF;
END;;
