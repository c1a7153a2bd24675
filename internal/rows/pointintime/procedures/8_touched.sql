-- The phases 'recopy' and 'recompare' are 'copy' and 'compare' for only the rows whose keys are in touched_N, which has the alias t.

CREATE PROCEDURE add_touched_steps(target INT, later TEXT)
BEGIN
  DECLARE touched TEXT DEFAULT CONCAT('touched_', target);
  DECLARE earlier TEXT DEFAULT CONCAT('copy_', target);
  DECLARE all_names, key_list, key_o_n, equal_o_n, n_values, some_earlier, some_later LONGTEXT;
  SELECT column_names, key_names INTO all_names, key_list FROM targets WHERE number = target;
  SELECT GROUP_CONCAT('n.', name ORDER BY place), GROUP_CONCAT(same_o_n SEPARATOR ' AND ') INTO n_values, equal_o_n FROM fields;
  SELECT CONCAT(touched, ' t STRAIGHT_JOIN ', earlier, ' o ON ', GROUP_CONCAT('o.', name, ' = t.', name SEPARATOR ' AND ')),
    CONCAT(touched, ' t STRAIGHT_JOIN ', later, ' n ON ', GROUP_CONCAT('n.', name, ' = t.', name SEPARATOR ' AND ')),
    GROUP_CONCAT('o.', name, ' = n.', name SEPARATOR ' AND ') INTO some_earlier, some_later, key_o_n FROM fields WHERE is_key;

  CALL run(CONCAT('DROP TEMPORARY TABLE IF EXISTS ', touched));
  CALL run(CONCAT('CREATE TEMPORARY TABLE ', touched, ' (PRIMARY KEY (', key_list, ')) ENGINE = InnoDB SELECT ', key_list, ' FROM ', later, ' LIMIT 0'));

  CALL add_step(target, 'copy', FALSE, CONCAT('DELETE FROM ', touched));
  CALL add_step(target, 'recopy', FALSE, CONCAT('DELETE FROM o USING ', some_earlier));
  CALL add_step(target, 'recopy', FALSE, CONCAT('INSERT IGNORE INTO ', earlier, ' (', all_names, ') SELECT ', n_values, ' FROM ', some_later));
  CALL add_step(target, 'recopy', FALSE, CONCAT('DELETE FROM ', touched));
  CALL add_comparison(target, 'recompare', earlier, later, some_earlier, some_later);

  CALL add_step(target, 'check', FALSE, CONCAT('SELECT COUNT(*) <> (SELECT COUNT(*) FROM ', later, ') OR MAX(NOT (', equal_o_n, '))',
    ' INTO @lastwrite_found FROM ', earlier, ' o LEFT JOIN ', later, ' n ON ', key_o_n));
END;;

-- A row that has changed without a record of its key would be neither reversed nor listed.
CREATE PROCEDURE check_copy(target INT)
BEGIN
  DECLARE EXIT HANDLER FOR SQLSTATE '45000' BEGIN END;
  CALL perform(target, 'recopy');
  CALL perform(target, 'check');
  CALL refuse((SELECT CONCAT('a change of ', label, ' was not recorded; undo one transaction at a time and start with the last')
    FROM targets WHERE number = target AND @lastwrite_found));
END;;
