# Reads pg_waldump, and finds the turns of the other transactions: their commits to one table between two commits of the accident to it.
#
# The first input has the lines `own XID`, `schema LSN` and `file OID FILE ROOT`. A position is printed as LSN/LENGTH of its commit record.
#
#   own ROOT                                   the accident has changed or locked this table
#   turn ROOT SINCE UNTIL COMMITS START BYTES  the file places/ROOT has the touched rows in these bytes. With BYTES -1, any row may have changed
#   schema POSITION own|other                  a commit that has changed the schema
#   end                                        the last commit was read

function touch(root) {
  if ((xid, root) in startOf) return
  startOf[xid, root] = size[root] + 0
  touched[xid] = touched[xid] " " root
}
function notePlace(root, line,    file) {
  file = folder "/" root
  if (!(file in isOpen) && ++openFiles > 200) {
    for (each in isOpen) close(each)
    split("", isOpen); openFiles = 1
  }
  isOpen[file]
  print line >>file
  size[root] += length(line) + 1
}
function endTurn(root) {
  if (!commits[root]) return
  printf "turn %s %s %s %d %.0f %.0f\n", root, (root in since ? since[root] : "-"), until[root], commits[root], start[root],
    (isWhole[root] ? -1 : end[root] - start[root])
  commits[root] = isWhole[root] = 0
}
function commitTo(root, first, isAll) {
  if (xid in own) {
    endTurn(root)
    if (!(root in since)) print "own", root
    since[root] = position
    return
  }
  if (!commits[root] || first < start[root]) start[root] = first
  if (until[root] != position) commits[root]++
  until[root] = position; end[root] = size[root]
  if (isAll) isWhole[root] = 1
}
function finish(id, counts,    list, count, at, root, isAltered) {
  count = split(touched[id], list, " ")
  for (at = 1; at <= count; at++) {
    root = list[at]
    # A VACUUM or a LOCK TABLE also takes the lock, and changes no row.
    isAltered = (id, root) in locked && (lsn in ofSchema || xid in own)
    if (counts && (isAltered || (id, root) in written)) commitTo(root, startOf[id, root], isAltered)
    delete startOf[id, root]; delete locked[id, root]; delete written[id, root]
  }
  delete touched[id]
}

BEGIN { FS = ", " }
NR == FNR {
  split($0, words, " ")
  if (words[1] == "own") own[words[2]]
  else if (words[1] == "schema") ofSchema[words[2]]
  else { rootOfTable[words[2]] = rootOfFile[words[3]] = words[4]; roots[words[4]] }
  next
}
{ xid = $2; sub(/tx: +/, "", xid); split($5, words, /[ ;:+]+/); operation = words[2] }
operation == "RUNNING_XACTS" && horizon == "" { horizon = words[4] }
operation == "LOCK" && $1 ~ /Standby/ && xid != "0" && words[6] == database && words[8] in rootOfTable {
  root = rootOfTable[words[8]]; touch(root); locked[xid, root]
}
operation ~ /^(INSERT|MULTI_INSERT|DELETE|UPDATE|HOT_UPDATE)$/ {
  blocks = split($0, block, ": rel ")
  split(block[2], place, /[\/ ,]/)
  if (place[2] != database || !(place[3] in rootOfFile)) next
  root = rootOfFile[place[3]]; touch(root); written[xid, root]
  if (xid in own) next
  # A place too many does no harm. PostgreSQL 15 does not print those of a COPY.
  offsets = split(block[1], offset, /off:? /)
  for (at = 2; at <= blocks; at++) {
    split(block[at], place, /[\/ ,]/)
    if (place[4] != "blk") continue
    if (operation == "MULTI_INSERT") notePlace(root, place[3] " " place[5] " 0")
    else for (item = 2; item <= offsets; item++) notePlace(root, place[3] " " place[5] " " (offset[item] + 0))
  }
}
operation ~ /^(COMMIT|ABORT)/ {
  if (operation ~ /PREPARED/) xid = words[3]
  lsn = substr($3, 6); sub(/\/0*/, "/", lsn)
  split($1, lengths, "/"); position = lsn "/" (lengths[3] + 0)
  if (lsn == from) isInside = 1
  counts = isInside && operation ~ /COMMIT/
  finish(xid, counts)
  if (match($0, /subxacts: [0-9 ]+/))
    for (part = split(substr($0, RSTART + 10, RLENGTH - 10), parts, " "); part > 0; part--) finish(parts[part], counts)
  if (!counts) next
  # A transaction that has begun before this WAL may have changed anything.
  if (horizon == "" || (xid - horizon + 2 ^ 32) % 2 ^ 32 >= 2 ^ 31) for (root in roots) commitTo(root, 0, 1)
  if (lsn in ofSchema) print "schema", position, (xid in own ? "own" : "other")
  if (lsn != to) next
  for (root in roots) endTurn(root)
  print "end"
  exit
}
