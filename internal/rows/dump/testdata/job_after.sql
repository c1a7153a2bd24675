-- The day after those dumps: writes across databases, and a migration.
USE store;
INSERT INTO orders (user, cents) VALUES (4, 7);
UPDATE orders SET cents = cents + 1;
DELETE FROM people.users WHERE id = 2;

UPDATE prices SET cents = 9 WHERE id = 1;
DELETE FROM prices WHERE id = 2;
INSERT INTO prices VALUES (4, 4);
SET system_versioning_alter_history = KEEP;
ALTER TABLE prices ADD note INT;

CREATE TABLE notes (id INT AUTO_INCREMENT PRIMARY KEY, body VARCHAR(40), written DATETIME);
INSERT INTO notes (body, written) VALUES ('ü 😀', NOW());
CREATE TRIGGER shouted BEFORE INSERT ON notes FOR EACH ROW SET NEW.body = UPPER(NEW.body);
INSERT INTO notes (body) VALUES ('x');

CREATE FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;
CREATE OR REPLACE VIEW large AS SELECT twice(id) AS id FROM orders WHERE cents > 6;
CREATE VIEW recent AS SELECT * FROM notes;
ALTER VIEW recent AS SELECT id FROM notes;
RENAME TABLE former TO latter;
ALTER PROCEDURE echo COMMENT 'repeats';
CREATE EVENT sweep ON SCHEDULE EVERY 1 HOUR DO DELETE FROM notes WHERE id < 0;
ALTER EVENT sweep RENAME TO hourly;
ALTER EVENT nightly DISABLE;

DELIMITER ;;
CREATE PROCEDURE pair(a INT) BEGIN
  DECLARE b INT; -- it's a copy
  SET b = a;
  SELECT b, 'x;y';
END;;
DELIMITER ;

CREATE DATABASE young CHARACTER SET utf8mb4;
CREATE TABLE young.names (id INT PRIMARY KEY, name TEXT);
INSERT INTO young.names SELECT id, name FROM people.users;
CREATE VIEW young.sold AS SELECT id FROM orders;
CREATE EVENT young.idle ON SCHEDULE EVERY 1 DAY DO DO 1;
