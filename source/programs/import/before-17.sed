# Rewrites what a dump of PostgreSQL 17 or newer says of any database, and older servers refuse. The rows stay as they are.
/^-- Dumped from database version \(1[7-9]\|[2-9][0-9]\)\./h
/^COPY .* FROM stdin;\r\?$/,/^\\\.\r\?$/b
/^\(GRANT\|REVOKE\|ALTER DEFAULT PRIVILEGES\) .*MAINTAIN.* ON TABLES\? .*\(TO\|FROM\) .*;\r\?$/{
  # The hold space is empty in any other script.
  x
  /./{
    x
    / MAINTAIN ON /d
    s/,MAINTAIN\([ ,]\)/\1/
    s/ MAINTAIN,/ /
    b
  }
  x
}
/^GRANT [^ ]* TO [^ ]* WITH /s/ WITH \(ADMIN OPTION, \)\?INHERIT TRUE GRANTED BY [^ ]*;/;/
# The builtin locales sort by code point, as C.UTF-8 does.
/^CREATE DATABASE /s/LOCALE_PROVIDER = builtin .*;/LOCALE = 'C.UTF-8';/
