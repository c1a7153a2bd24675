/* seqno 4 */
REPLACE INTO posts:items (`id`, `sku`, `label`, `price`, `sold`, `grade`, `qty`, `big`, `added`, `meta`, `tags`, `refs`, `vec`, `vecs`, `title`) VALUES (9, '', '', 0.0, 0, 0, 0, 0, 0, '', (), (), (), [], 'gone');
/* seqno 5 */
TRUNCATE TABLE posts:items;
/* seqno 6 */
REPLACE INTO posts:items (`id`, `sku`, `label`, `price`, `sold`, `grade`, `qty`, `big`, `added`, `meta`, `tags`, `refs`, `vec`, `vecs`, `title`) VALUES (1, 'A-1', 'both', 19.99, 1, 5, 4294967295, -9000000000, 1700000000, '{"s":"a\\"\\u000a","i":-1,"l":9000000000,"d":2.0,"e":1e-30,"ss":["a","b"],"is":[1,2],"ls":[9000000000,9000000001],"ds":[0.5,1.5],"m":[1,"a",null,{},[]],"o":{"t":true,"f":false}}', (3, 4), (-5, 9000000000), (0.5, -1e+10), [[1.0, 2.0], [3.5, 4.0]], 'it\'s a \\ "grüne"\nTasse; /* x */');
/* seqno 7 */
BEGIN;
REPLACE INTO posts:items (`id`, `sku`, `label`, `price`, `sold`, `grade`, `qty`, `big`, `added`, `meta`, `tags`, `refs`, `vec`, `vecs`, `title`) VALUES (2, '', '', 0.0, 0, 0, 0, 0, 0, '[1,"a"]', (), (), (), [], 'two');
REPLACE INTO posts:items (`id`, `sku`, `label`, `price`, `sold`, `grade`, `qty`, `big`, `added`, `meta`, `tags`, `refs`, `vec`, `vecs`, `title`) VALUES (3, '', '', 0.0, 0, 0, 0, 0, 0, '{}', (), (), (), [], 'three');
COMMIT;
/* seqno 8 */
BEGIN;
REPLACE INTO posts:items (`id`, `sku`, `label`, `price`, `sold`, `grade`, `qty`, `big`, `added`, `meta`, `tags`, `refs`, `vec`, `vecs`, `title`) VALUES (4, '', '', 0.0, 0, 0, 0, 0, 0, '', (), (), (), [], 'four');
REPLACE INTO posts:items (`id`, `sku`, `label`, `price`, `sold`, `grade`, `qty`, `big`, `added`, `meta`, `tags`, `refs`, `vec`, `vecs`, `title`) VALUES (9223372036854775806, '', '', 0.0, 0, 0, 0, 0, 0, '', (), (), (), [], 'last');
COMMIT;
/* seqno 9 */
BEGIN;
DELETE FROM posts:items WHERE id IN (3);
REPLACE INTO posts:items (`id`, `sku`, `label`, `price`, `sold`, `grade`, `qty`, `big`, `added`, `meta`, `tags`, `refs`, `vec`, `vecs`, `title`) VALUES (5, '', '', 0.0, 0, 0, 7, 0, 0, '', (), (), (), [], 'five');
COMMIT;
/* seqno 10 */
UPDATE posts:items SET `qty` = 2, `big` = -1, `price` = 0.25, `sku` = 'B\'2', `tags` = (8, 9), `refs` = (), `meta` = '{"n":1}', `vec` = (1.5, 2.5), `vecs` = [[0.5]] WHERE id IN (2, 4);
/* seqno 11 */
UPDATE posts:items SET meta.n = 5 WHERE id IN (2);
/* seqno 12 */
UPDATE posts:items SET `added` = 1 WHERE MATCH('five') AND `qty` > 3 AND `price` <= 1.5;
/* seqno 13 */
UPDATE posts:items SET `added` = 2 WHERE ((((`sku` = 'A-1' OR `qty` BETWEEN 1 AND 2) AND ANY(`tags`) IN (3, 8)) AND `id` NOT IN (4)) AND meta.x IS NULL);
/* seqno 14 */
DELETE FROM posts:items WHERE id IN (9223372036854775806);
/* seqno 15 */
REPLACE INTO posts:alerts (`id`, `query`, `tags`, `filters`) VALUES (1, '@title cup', 'a,b', '(`qty` > 3 OR `sku` = \'x\')');
REPLACE INTO posts:alerts (`id`, `query`, `tags`, `filters`) VALUES (2, 'pot', 'c', '');
REPLACE INTO posts:alerts (`id`, `query`, `tags`, `filters`) VALUES (3, 'pan', 'd', '');
/* seqno 16 */
DELETE FROM posts:alerts WHERE id IN (2);
/* seqno 17 */
DELETE FROM posts:alerts WHERE tags IN ('d');
/* seqno 18 */
REPLACE INTO posts:notes (`id`, `title`) VALUES (1, 'one');
