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
