# Prepares the rows of a dump for psql. FROZEN_TABLES are empty and loaded once. FREEZE saves writing each of their pages again, with its WAL.
/^COPY \(${FROZEN_TABLES}\) .*FROM stdin;$/{
  s/^COPY \([^ ]*\)\(.*\);$/BEGIN; TRUNCATE ONLY \1;\nCOPY \1\2 (FREEZE);/
  :frozen
  n
  /^\\\.$/!b frozen
  a COMMIT;
  b
}
/^COPY .* FROM stdin;$/{
  :row
  n
  /^\\\.$/!b row
}
# A newer pg_dump prints these lines for any server.
/^SET transaction_timeout/d
/^\\\(un\)\?restrict /d
