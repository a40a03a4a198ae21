# Waits until its input ends, however that happens, and then removes an unfinished import: the database $1, and the roles that follow.
read -r word
[ "$word" != 'done' ] || exit 0
database=$1
shift
# A database that has its final name keeps its roles.
left=$(echo "select count(*) from pg_database where datname = :'name'" | psql -XAtq -v name="$database")
[ "$left" = 1 ] || [ "$word" = failed ] || exit 0
dropdb --if-exists --force "$database" || exit
for role in "$@"; do dropuser --if-exists -- "$role"; done
