-- An SQL dump has six digits of a FLOAT, so a staged value can be off by five millionths of itself. It must not replace the exact one.

-- Adapts the comparisons in the table fields.
CREATE PROCEDURE allow_for_rounding()
BEGIN
  -- In these patterns, # stands for the column. A value is long if its text is more than half a step of its 24 bits away.
  DECLARE long_n TEXT DEFAULT 'ABS(n.# - CAST(n.# AS CHAR)) > POW(2, FLOOR(LOG2(GREATEST(ABS(n.#), 1.2e-38))) - 24)';
  DECLARE near_o_n TEXT DEFAULT CONCAT('(ABS(o.# - n.#) <= ABS(n.#) * 5.2e-6 AND ', long_n, ') IS TRUE');
  UPDATE fields SET is_long = REPLACE(long_n, '#', name) WHERE is_rounded;

  -- A row event or a saved copy has the exact value, which is no change.
  UPDATE fields SET same_o_n = REPLACE(CONCAT('(o.# <=> n.# OR ', near_o_n, ')'), '#', name) WHERE is_rounded AND NOT is_key AND NOT is_assigned;

  -- The replayed mistake has computed its result from the rounded value.
  UPDATE fields SET same_l_n = REPLACE('(l.# <=> n.# OR (ABS(l.# - n.#) <= ABS(l.#) * 5.2e-6) IS TRUE)', '#', name),
    may_be_undamaged = REPLACE(REPLACE(near_o_n, 'n.#', 'l.#'), '#', name) WHERE is_rounded AND NOT is_key AND is_assigned;
END;;

-- A row that is deleted and inserted again takes all its values from the stage.
CREATE PROCEDURE check_rounding(target INT)
BEGIN
  DECLARE long_rows LONGTEXT DEFAULT (SELECT CONCAT(live, ' n WHERE ', has_long_float) FROM targets WHERE number = target AND may_move_rows);
  IF long_rows IS NOT NULL AND (SELECT COUNT(DISTINCT phase) FROM tasks WHERE number = target AND phase <> 'update') = 2 THEN
    CALL run(CONCAT('SELECT COUNT(*) INTO @lastwrite_found FROM ', long_rows));
    CALL refuse((SELECT CONCAT('the dump would round FLOAT values of ', label, '; use a physical backup or take the rows from a copy (dump --into)')
      FROM targets WHERE number = target AND @lastwrite_found > 0));
  END IF;
END;;
