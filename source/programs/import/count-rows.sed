# Reads the rows that pg_restore prints. For each table, prints its COPY statement, and the numbers of that line and of the line that ends its rows.
/^COPY .* FROM stdin;$/{
  p
  =
  :row
  n
  /^\\\.$/!b row
  =
}
