# Prints the lines of an SQL script that name a role, an extension or a database, and the marks at both ends of a dump.
s/\r$//
/^COPY .* FROM stdin;$/I,/^\\\.\r\?$/d
s/ LARGE OBJECT [0-9]* / /
/^\(ALTER .* OWNER TO\|ALTER DEFAULT PRIVILEGES\|ALTER ROLE\|GRANT\|REVOKE\|SET SESSION AUTHORIZATION\) /Ip
/^CREATE \(DATABASE\|EXTENSION\|POLICY\|USER MAPPING\) /Ip
/^-- PostgreSQL database dump\( complete\)\?$/p
