-- An application in several databases, as its nightly dumps find it.
CREATE DATABASE people CHARACTER SET utf8mb4;
CREATE DATABASE store COLLATE utf8mb4_unicode_ci;
CREATE DATABASE totals;

CREATE TABLE people.users (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(50));
CREATE TABLE people.audit (id INT AUTO_INCREMENT PRIMARY KEY, what TEXT);
CREATE TABLE totals.counts (name VARCHAR(10) PRIMARY KEY, n INT);
INSERT INTO totals.counts VALUES ('orders', 0);

USE store;
CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, user INT, cents INT, FOREIGN KEY (user) REFERENCES people.users (id) ON DELETE CASCADE);
CREATE TABLE prices (id INT PRIMARY KEY, cents INT) WITH SYSTEM VERSIONING;
CREATE TABLE idle (n INT) WITH SYSTEM VERSIONING;
CREATE TRIGGER counted AFTER INSERT ON orders FOR EACH ROW UPDATE totals.counts SET n = n + 1;
CREATE TRIGGER audited AFTER UPDATE ON orders FOR EACH ROW INSERT INTO people.audit (what) VALUES (CONCAT('order ', NEW.id));
CREATE VIEW large AS SELECT id FROM orders WHERE cents > 5;
CREATE VIEW larger AS SELECT id FROM large;
CREATE VIEW former AS SELECT 1 AS n;
CREATE PROCEDURE echo(word VARCHAR(5)) SELECT word;
CREATE DEFINER = 'cleaner'@'localhost' EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM orders WHERE cents < 0;

INSERT INTO people.users (name) VALUES ('ann'), ('ben'), ('cy'), ('dee');
INSERT INTO orders (user, cents) VALUES (1, 10), (2, 3), (3, 9);
INSERT INTO prices VALUES (1, 1), (2, 2), (3, 3);
UPDATE prices SET cents = cents + 1;
INSERT INTO idle VALUES (1);
