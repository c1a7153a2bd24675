TYPE=TRIGGERS
triggers='CREATE DEFINER=`root`@`localhost` TRIGGER watch AFTER INSERT ON watched FOR EACH ROW INSERT INTO no_key VALUES (\'trigger\', NEW.id)'
sql_modes=1436549152
definers='root@localhost'
client_cs_names='utf8mb4'
connection_cl_names='utf8mb4_general_ci'
db_cl_names='utf8mb4_general_ci'
created=179826222271
