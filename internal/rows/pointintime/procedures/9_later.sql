-- The logs show later writes that the live values do not, such as one that has set the value of the mistake again.

-- Adds the steps that withhold such rows. It follows add_table, whose fields it uses. The expressions written_o and written_n return
-- the columns that later writes have set in the row o or n, as a bit for each place.
CREATE PROCEDURE add_later_steps(target INT, written_o LONGTEXT, written_n LONGTEXT, if_changed TEXT, if_reused TEXT)
BEGIN
  DECLARE olds TEXT DEFAULT CONCAT('old_', target, ' o');
  DECLARE news TEXT DEFAULT CONCAT('new_', target, ' n');
  DECLARE key_o_n, undone LONGTEXT;
  SELECT GROUP_CONCAT(IF(is_key, CONCAT('o.', name, ' = n.', name), NULL) SEPARATOR ' AND '),
    GROUP_CONCAT(IF(is_automatic, '0', CONCAT('IF(', same_o_n, ', 0, ', 1 << ((place - 1) % 64), ')')) SEPARATOR ' | ') INTO key_o_n, undone FROM fields;

  CALL add_mark(target, news, 'n', 'delete', CONCAT('IF(', written_n, ', ', QUOTE(if_changed), ', NULL)'));

  -- Without a key, an old row takes the place of no other.
  IF key_o_n IS NOT NULL THEN
    CALL add_mark(target, CONCAT(olds, ' STRAIGHT_JOIN ', news, ' ON n.lastwrite_run = o.lastwrite_run AND ', key_o_n), 'o', 'update',
      CONCAT('IF(', written_n, ' & (', undone, '), ', QUOTE(if_changed), ', NULL)'));
    CALL add_mark(target, olds, 'o', 'insert', CONCAT('IF(', written_o, ' = ~0, ', QUOTE(if_reused), ', NULL)'));
  END IF;
END;;
