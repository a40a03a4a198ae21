-- Chooses the nodes for writes and reads from the answers that router.sh notes. This file is ${SIGNATURE}.
local folder = os.getenv('PGAF_STATE') or '/tmp'
-- An older answer counts as no answer.
local silentSeconds = 4
-- A silent node loses its sessions when its port has also accepted no connection for this long.
local lostSeconds = 7
-- A standby that is further behind gets no new connections.
local lagSeconds = 5
-- A new connection waits this long for a node.
local holdSeconds = tonumber(os.getenv('PGAF_HOLD_SECONDS')) or 30
-- An announced change holds new connections until the old primary stops, and then until there is a new one. Neither lasts longer than this.
local announcedSeconds = {untilStop = 5, inAll = 15}
-- A pool that has paused for longer than this is reported.
local pauseSeconds = 10

local nodes = {}
for name in os.getenv('PGAF_NODES'):gmatch('(%S+)=%S+') do table.insert(nodes, {name = name}) end
local chosen = {at = -math.huge, writes = {}, reads = {}}
-- The positions of the primary in the last seconds, oldest first.
local marks = {}

local function firstLine(path)
  local file = io.open(path)
  if not file then return '' end
  local line = file:read('l')
  file:close()
  return line or ''
end

local function uptime() return tonumber(firstLine('/proc/uptime'):match('%S+')) end

local function those(list, holds)
  local found = {}
  for _, each in ipairs(list) do if holds(each) then table.insert(found, each) end end
  return found
end

local function names(list)
  local found = {}
  for _, node in ipairs(list) do table.insert(found, node.name) end
  return table.concat(found, ',')
end

-- A node keeps its last answer while it is silent, so that an old primary stays out when its successor fails.
-- 'links' is the number of standbys of a primary, and 1 for a standby that streams. 'waits' means that its commits need a standby.
local function read(node, now)
  local at, kind, text = firstLine(folder .. '/node-' .. node.name):match('^([%d.]+)|(%a+)|(.*)|$')
  if at then
    local system, role, timeline, position, links, waits, signal = text:match('^(%S+)|([%a-]+)|(%d+)|(%d+)|(%d+)|([tf])|([%a-]*)$')
    node.at, node.answer, node.problem = tonumber(at), system and role or kind, not system and text or nil
    if system then
      node.system, node.role, node.timeline = system, role, tonumber(timeline)
      node.position, node.links, node.waits = tonumber(position), tonumber(links), waits == 't'
      node.signal = signal
    end
  end
  -- A login that was refused is tried again only after 15 s.
  node.state = node.at and now - node.at <= silentSeconds + (node.answer == 'refused' and 15 or 0) and node.answer or 'silent'
end

local function inState(state) return those(nodes, function(node) return node.state == state end) end

local function isStreaming(node) return node.state == 'standby' and node.links > 0 end

-- The cluster is the one that most nodes belong to.
local function markStrangers()
  local known = those(nodes, function(node) return node.state == node.role end)
  for _, node in ipairs(known) do
    local same = those(known, function(other) return other.system == node.system end)
    if #same * 2 <= #known then node.state = 'other-cluster' end
  end
end

-- Whether an older primary still leads the cluster, although another node has a newer timeline. A failover takes the standbys from the old primary
-- before it promotes one, and the monitor never lets a replaced primary commit alone.
local function stillLeads(old, newer)
  if old.state ~= 'primary' or old.timeline >= newer.timeline then return false end
  old.waitedFor = old.waits and newer.timeline or old.waitedFor
  if newer.state == 'silent' and not old.waits and old.waitedFor == newer.timeline then return true end
  return old.links > 0 and #those(nodes, function(node) return isStreaming(node) and node.timeline == old.timeline end) > 0
end

-- Finds a standby that somebody has promoted by hand. pg_autoctl keeps a node read-only at first, and gives it standbys afterwards.
local function markPromotedByHand()
  for _, node in ipairs(nodes) do
    if node.role == 'read-only' or node.role == 'primary' and node.links > 0 then node.provenOn = node.timeline end
    local isAlone = node.role == 'primary' and node.provenOn ~= node.timeline
    if isAlone and #those(nodes, function(old) return stillLeads(old, node) end) > 0 then node.strayOn = node.timeline end
    node.isStray = isAlone and node.strayOn == node.timeline
    if node.isStray and node.state == 'primary' then node.state = 'second-primary' end
  end
end

-- Returns the newest timeline. A standby that follows nobody may be on a dead branch, so it does not count.
local function markReplaced()
  local newest = 0
  for _, node in ipairs(nodes) do
    if node.role and node.state ~= 'other-cluster' and not node.isStray and (node.role ~= 'standby' or node.links > 0) then
      newest = math.max(newest, node.timeline)
    end
  end
  for _, node in ipairs(nodes) do
    node.isReplaced = node.role and node.role ~= 'standby' and node.timeline < newest
    if node.isReplaced and (node.state == 'primary' or node.state == 'read-only') then node.state = 'replaced' end
  end
  return newest
end

local function findPrimary(newest)
  local writable = inState('primary')
  if #writable == 0 then
    -- A node without a free connection cannot say what it is. It is the primary if it was so before, or if all others stream.
    local full = those(inState('full'), function(node) return node == chosen.primary and not node.isReplaced end)
    if #full == 0 and #those(nodes, isStreaming) == #nodes - 1 then full = inState('full') end
    return full[1]
  end
  -- The other standbys still follow the old primary, so it is not clear which of the two leads.
  local isAlone = writable[1].links == 0
    and #those(inState('replaced'), function(node) return node.links > 0 end) > 0
    and #those(nodes, function(node) return isStreaming(node) and node.timeline < newest end) > 0
  if #writable == 1 and not isAlone then return writable[1] end
  for _, node in ipairs(writable) do node.state = 'second-primary' end
end

-- A position at the end of a WAL page may be inside a record, which no standby can replay yet.
local function notePosition(primary, now)
  if marks.node ~= primary then marks = {node = primary} end
  if primary.state == 'primary' and primary.position % 8192 ~= 0 then table.insert(marks, {at = now, position = primary.position}) end
  while marks[2] and now - marks[2].at >= lagSeconds do table.remove(marks, 1) end
end

local function serverOf(backend, node) return core.backends[backend].servers[node.name] end

-- Gives HAProxy the address at which the check asks a node. The node of the router's own VM stays on the loopback.
local function followAddress(node)
  local address = firstLine(folder .. '/address-' .. node.name):match('^(%S+)|$')
  if node.isLocal == nil then node.isLocal = serverOf('writes', node):get_addr():match('^127%.0%.0%.1:') ~= nil end
  if not address or address == node.address or node.isLocal then return end
  node.address = address
  for _, backend in ipairs({'writes', 'reads'}) do serverOf(backend, node):set_addr(address) end
end

-- The router beside the monitor sends through the routers of the other VMs. Only such a server has a check of HAProxy.
local function isRouter(server) return server:get_stats().check_status end

-- If the router of a node's VM is down, another router leads to that node.
local function waysTo(backend, wanted)
  local function isUp(node) return not serverOf(backend, node):get_stats().status:match('^[DM]') end
  local ways = those(wanted, isUp)
  if #ways > 0 or #wanted == 0 then return ways end
  return those(nodes, function(node) return isRouter(serverOf(backend, node)) and isUp(node) end)
end

-- The change of the primary that pgaf has announced.
local change

-- A check learns only within half a second that its node has stopped. Without the announcement, the clients of that time would get an error.
local function isChanging(primary, now)
  local signal = primary and primary.state == 'primary' and primary.signal
  if signal == '${PAUSE_SIGNAL}' then
    change = change or {node = primary, timeline = primary.timeline, began = now}
    change.at = primary.at
  end
  if not change then return false end
  local isOld = primary == change.node and primary.timeline == change.timeline
  local isCalledOff = isOld and (signal == '${RESUME_SIGNAL}' or now - change.at > announcedSeconds.untilStop)
  -- For a second after a promotion, commits may wait for a standby. pg_autoctl then cancels those waits, and can hit the next statement instead.
  local isComplete = primary and not isOld and not (primary.waits and primary.links == 0)
  if isCalledOff or isComplete then change = nil end
  return change ~= nil and now - change.began < announcedSeconds.inAll
end

local startedAt = uptime()

local function decide(now)
  for _, node in ipairs(nodes) do read(node, now); followAddress(node) end
  -- The first node that answers may be an old primary, so the others get their time too.
  if now - startedAt < silentSeconds and #those(nodes, function(node) return not node.at end) > 0 then return false end
  markStrangers()
  markPromotedByHand()
  local primary = findPrimary(markReplaced())
  if primary then notePosition(primary, now) end
  -- Without a primary, the standbys have the newest rows only if they are most of the nodes. Otherwise the cluster may continue elsewhere.
  local isWithoutWrites = not primary and #inState('standby') * 2 > #nodes
  for _, node in ipairs(inState('standby')) do
    local isBehind = marks[1] and node.position < marks[1].position
    if node.links == 0 and not isWithoutWrites then node.state = 'not-streaming'
    elseif isBehind then node.state = 'lagging' end
    -- The connections of an application's pool would read old rows for as long as they stay open.
    node.isStale = node.links == 0 and (primary and isBehind or not primary and not isWithoutWrites)
  end
  local readers = inState('standby')
  if #readers == 0 then readers = {primary} end
  chosen = {at = now, primary = primary, readers = readers, writes = waysTo('writes', {primary}), reads = waysTo('reads', readers)}
  chosen.isChanging = isChanging(primary, now)
  -- Silence alone closes no session: a primary that is only slow keeps its clients.
  for _, node in ipairs(nodes) do
    local isOut = node ~= primary and (node.isReplaced or node.isStray or node.state == 'other-cluster')
    local isReadOnly = node ~= primary and node.role and node.role ~= 'primary'
    -- Another router closes such sessions itself, but not if its VM has lost power.
    if isOut or (isReadOnly and not isRouter(serverOf('writes', node))) then serverOf('writes', node):shut_sess() end
    if isOut or node.isStale and node.state == 'not-streaming' then serverOf('reads', node):shut_sess() end
  end
  return true
end

local function say(level, text) print(level == 'info' and text or level .. ': ' .. text); io.stdout:flush() end

local logged = {}
local function sayOnce(subject, level, text)
  if logged[subject] ~= text then say(level, text) end
  logged[subject] = text
end

local function writeFile(name, text)
  local file = assert(io.open(folder .. '/' .. name .. '.new', 'w'))
  file:write(text)
  file:close()
  os.rename(folder .. '/' .. name .. '.new', folder .. '/' .. name)
end

-- When the router last began to hold its clients for a change, and when it let them continue.
local held = {began = 0, ended = 0}

local function reportChange()
  if chosen.isChanging == (held.ended == nil) then return end
  if chosen.isChanging then held = {began = chosen.at} else held.ended = chosen.at end
  -- pool.sh pauses the pool while this file has a name.
  writeFile('change', chosen.isChanging and change.node.name .. '\n' or '')
  say('info', chosen.isChanging and 'pgaf announces a change of the primary: clients wait'
    or ('clients continue after %.1f s'):format(held.ended - held.began))
end

local poolNotes = {}

-- The last complete note of pool.sh in a file, if that is recent.
local function poolNote(name)
  local at, value = firstLine(folder .. '/' .. name):match('^([%d.]+)|(%a+)|$')
  if at then poolNotes[name] = {at = tonumber(at), value = value} end
  local note = poolNotes[name]
  return note and chosen.at - note.at <= silentSeconds and note.value
end

local function poolState()
  if not os.getenv('PGAF_POOL_PORT') then return 'none' end
  local paused, waits = poolNote('pool-paused'), poolNote('pool-waits')
  if not paused then return chosen.at - startedAt > 3 * silentSeconds and 'down' or 'starting' end
  if paused == 'yes' then return chosen.at - held.began > pauseSeconds and 'paused' or 'pausing' end
  return waits and held.ended and chosen.at - held.ended > 2 * silentSeconds and 'full' or 'running'
end

local function report()
  reportChange()
  local states = {}
  for _, node in ipairs(nodes) do
    table.insert(states, node.name .. '=' .. node.state)
    local isWell = node.state == 'primary' or node.state == 'standby'
    sayOnce(node, isWell and 'info' or 'warning', node.name .. ': ' .. node.state .. (node.problem and ': ' .. node.problem or ''))
  end
  local writes = #chosen.writes > 0 and chosen.primary.name or ''
  local reads = #chosen.reads > 0 and names(chosen.readers) or ''
  sayOnce('writes', writes == '' and 'warning' or 'info', 'writes go to ' .. (writes == '' and 'no node' or writes))
  sayOnce('reads', reads == '' and 'warning' or 'info', 'reads go to ' .. (reads == '' and 'no node' or reads))
  local pool = poolState()
  if pool ~= 'none' then sayOnce('pool', (pool == 'down' or pool == 'full') and 'warning' or 'info', 'the pool is ' .. pool) end
  writeFile('status', table.concat({chosen.at, writes, reads, table.concat(states, ' '), pool, held.began, held.ended or ''}, '|') .. '\n')
end

core.register_task(function()
  -- A container that is restarted keeps its list of nodes, and reads files that may no longer have one of them.
  for place = #nodes, 1, -1 do
    if not serverOf('writes', nodes[place]) then table.remove(nodes, place) end
  end
  while true do
    local isDone, problem = pcall(function() if decide(uptime()) then report() end end)
    if not isDone then sayOnce('script', 'error', tostring(problem)) end
    core.msleep((chosen.isChanging or not chosen.primary) and 50 or 100)
  end
end)

local function accepts(server)
  local socket = core.tcp()
  socket:settimeout(1)
  local isOpen = socket:connect(server:get_addr())
  socket:close()
  return isOpen
end

-- A VM without power closes no connection, and keepalives stop while data is unacknowledged. A TCP user timeout would also end a large batch that
-- waits for a lock. So the router tries the port: the kernel accepts a connection, however slow PostgreSQL is.
local function closeWhenLost(backend, node)
  local server, reachedAt = serverOf(backend, node), uptime()
  while server do
    if node.state ~= 'silent' or server:get_stats().scur == 0 then reachedAt = uptime()
    elseif accepts(server) then core.msleep(1000); reachedAt = uptime()
    elseif uptime() - reachedAt >= lostSeconds then
      say('warning', node.name .. ' cannot be reached: its sessions for ' .. backend .. ' are closed')
      server:shut_sess()
    end
    core.msleep(250)
  end
end

for _, node in ipairs(nodes) do
  for _, backend in ipairs({'writes', 'reads'}) do core.register_task(function() closeWhenLost(backend, node) end) end
end

-- A client cancels a query through a second connection, which does not say where the first one leads. So every server with a session gets the
-- request, and only the right one knows its key. The client waits for the end of that connection, so that no later query is cancelled.
local function cancel(connection, backend, request)
  local pending = 0
  for _, server in pairs(core.backends[backend].servers) do
    if server:get_stats().scur > 0 then
      pending = pending + 1
      core.register_task(function()
        local socket = core.tcp()
        socket:settimeout(3)
        if socket:connect(server:get_addr()) and socket:send(request) then socket:receive(1) end
        socket:close()
        pending = pending - 1
      end)
    end
  end
  while pending > 0 and connection.req:may_recv() do core.msleep(5) end
end

local cancelCode = string.pack('>I4', 80877102)

local function recentWays(backend) return uptime() - chosen.at <= silentSeconds and chosen[backend] or {} end

local trials = 0

-- After one login that has failed, PgBouncer refuses its clients until the next one works. A check is half a second too late to prevent that, so
-- pool.sh first tries the primary. Only one question is in the pipe at a time, so writing it never blocks.
local function awaitTrial()
  local function tried() return tonumber(firstLine(folder .. '/pool-tried')) or 0 end
  -- The checks have just seen the new primary.
  if held.ended and uptime() - held.ended < 1 then return end
  if tried() == trials then
    local pipe = io.open(folder .. '/pool-asks', 'r+')
    if not pipe then return end
    trials = trials + 1
    pipe:write(trials .. '\n')
    pipe:close()
  end
  local wanted = trials
  while tried() < wanted do core.msleep(chosen.primary and 10 or 100) end
end

-- Gives a new connection its server, in turn. If it has waited for one in vain, HAProxy closes it. A login of the pool waits without a limit.
local turn = 0
core.register_action('choose', {'tcp-req'}, function(connection, backend)
  local first = connection.req:data() or ''
  if first:sub(5, 8) == cancelCode then return cancel(connection, backend, first) end
  local deadline
  if connection:get_var('sess.pool') then deadline = math.huge; awaitTrial() end
  local ways = recentWays(backend)
  while #ways == 0 or chosen.isChanging do
    deadline = deadline or uptime() + holdSeconds
    if uptime() >= deadline then break end
    core.msleep(50)
    ways = recentWays(backend)
  end
  if backend == 'reads' then turn = turn + 1 end
  if #ways > 0 then connection:set_var('sess.server', ways[turn % #ways + 1].name) end
end, 1)

-- A port test says nothing, and a client of PostgreSQL speaks first. pgaf counts the lines about logins, of which there is at most one in 3 s.
local strangerAt, listenedAt = -math.huge, -math.huge
core.register_action('stranger', {'tcp-req'}, function(connection)
  local refusal = ' from ' .. connection.f:src() .. ', which is not an address of the application'
  if uptime() - strangerAt >= 60 then
    strangerAt = uptime()
    say('warning', 'refused a connection' .. refusal)
  end
  if uptime() - listenedAt < 3 then return end
  listenedAt = uptime()
  core.msleep(100)
  if (connection.f:req_len() or 0) > 0 then say('warning', 'refused a login' .. refusal) end
end)
