function say(text) { print "\\echo " text }
function finish(xid, isKept,    keys, count, at) {
  if (xid in inCatalog) { delete inCatalog[xid]; isTold = 1 }
  if (!(xid in touched)) return
  count = split(touched[xid], keys, " ")
  for (at = 1; at <= count; at++) {
    if (isKept) sums[keys[at]] += rows[xid, keys[at]]
    delete rows[xid, keys[at]]
  }
  delete touched[xid]
}
# Small commits of one shape are held back once they are usual. A second with many more of them is printed, with the seconds around it.
function sayIfUnusual(shape, line, time,    second) {
  second = substr(time, 1, 19)
  if (second != secondOf[shape]) {
    secondOf[shape] = second; seconds[shape]++; inSecond[shape] = 0
    heldBefore[shape] = held[shape]; held[shape] = 0
  }
  if (++inSecond[shape] > 2 + 2 * ++ofShape[shape] / seconds[shape]) {
    release(shape, seconds[shape] - 1, heldBefore[shape]); release(shape, seconds[shape], held[shape])
    heldBefore[shape] = held[shape] = 0; busyUntil[shape] = seconds[shape] + 1
  }
  if (ofShape[shape] <= ${MOST_COMMITS} || seconds[shape] <= busyUntil[shape]) say(line)
  else lines[shape, seconds[shape] % 2, ++held[shape]] = line
}
function release(shape, second, count,    at) { for (at = 1; at <= count; at++) say(lines[shape, second % 2, at]) }
BEGIN {
  FS = ", "; split(files, list, " "); for (each in list) catalogs[list[each]]
  kinds["DELE"] = "DELETE"; kinds["UPDA"] = kinds["HOT_"] = "UPDATE"; kinds["INSE"] = "INSERT"; kinds["MULT"] = "COPY"
}
NR % 20000 == 1 { say("position " substr($3, 6)); fflush() }
{ xid = $2; sub(/tx: +/, "", xid); operation = substr($5, 7, 4) }
operation == "COMM" || operation == "ABOR" {
  split($5, words, /[ ;]/)
  isPrepared = words[2] ~ /PREPARED/
  if (isPrepared) xid = substr(words[3], 1, length(words[3]) - 1)
  time = words[3 + isPrepared] " " words[4 + isPrepared]
  if (until != "") {
    if (operation == "COMM" && time > until) { say("first " substr($3, 6)); exit }
    next
  }
  xids = ""; isTold = 0; counts = ""
  finish(xid, operation == "COMM")
  if (from = index($0, "subxacts: ")) {
    rest = substr($0, from + 10) ";"
    total = split(substr(rest, 1, index(rest, ";") - 1), parts, " ")
    for (part = 1; part <= total; part++) { finish(parts[part], operation == "COMM"); xids = xids "," parts[part] }
  }
  shape = ""; isSmall = !isTold
  for (key in sums) {
    # The first commit after a batch may be the last batch.
    if (key in isAfterBatch) { isSmall = 0; delete isAfterBatch[key] }
    if (sums[key] > 9 && key ~ /^(DELETE|UPDATE)/) isAfterBatch[key]
    counts = counts " " key "/" sums[key]; shape = shape " " key
    split(key, place, "/")
    if (sums[key] > (place[1] == "INSERT" ? 9 : 1) || place[3] < 16384) isSmall = 0
  }
  line = "commit " substr($3, 6) " " time " " xid xids counts
  split("", sums)
  if (operation == "ABOR") { if (isTold) say("abort " xid xids) }
  else if (!isSmall) say(line)
  else if (shape != "") sayIfUnusual(shape, line, time)
  next
}
until != "" { next }
operation == "RUNN" { split($5, words, /[ ;]/); say("running " substr($3, 6) " " words[4] " " words[8]); next }
operation == "CHEC" { split($5, words, /[ ;]/); say("checkpoint " words[4]); next }
{
  split(substr($0, index($0, ": rel ") + 6), place, /[\/ ]/)
  if (place[3] in catalogs || substr($1, 7, 6) == "RelMap") {
    inCatalog[xid]
    split($1, lengths, "/")
    print "execute record('" substr($3, 6) "', " (lengths[3] + 0) ");"
  } else if (operation in kinds) {
    key = kinds[operation] "/" place[2] "/" place[3]
    if (!((xid, key) in rows)) touched[xid] = touched[xid] " " key
    rows[xid, key] += operation == "MULT" && match($5, /[0-9]+/) ? substr($5, RSTART, RLENGTH) : 1
  }
}
