-- Turns a new Lua state into that of a script. The hook that bounds a call's time sees only Lua's instructions, so this file replaces each
-- C function whose time is not bounded by the size of its arguments.
-- luacheck: globals ha math string table setmetatable

-- The script's functions, and the host's parts of the functions below.
local public, host = ...

local error, getmetatable, next, pcall, rawget, select, tostring, type = error, getmetatable, next, pcall, rawget, select, tostring, type
local raw_setmetatable, raw_concat, raw_sort, unpack, raw_rep = setmetatable, table.concat, table.sort, table.unpack, string.rep
local byte, format, sub, date = string.byte, string.format, string.sub, os.date
local huge, max_integer, number_type, to_integer, is_below = math.huge, math.maxinteger, math.type, math.tointeger, math.ult
local find, match, find_next, replace, random_bits, now = host.find, host.match, host.find_next, host.replace, host.random_bits, host.now

local max_string_length = 128 * 1024
local items_per_concat = 128

local function bad_argument(position, name, reason)
  error(format("bad argument #%d to '%s' (%s)", position, name, reason), 0)
end

local function get_integer(value, position, name)
  return value and to_integer(value) or bad_argument(position, name, "integer expected, got " .. type(value))
end

local function get_string(value, position, name)
  if type(value) == "number" then return tostring(value) end
  return type(value) == "string" and value or bad_argument(position, name, "string expected, got " .. type(value))
end

local function require_table(value, position, name)
  if type(value) ~= "table" then bad_argument(position, name, "table expected, got " .. type(value)) end
end

-- The host returns false and a message for an error that a script may catch.
local function checked(first, ...)
  if first == false then error(..., 0) end
  return first, ...
end

function string.find(text, pattern, start, is_plain) return checked(find(text, pattern, start, is_plain)) end

function string.match(text, pattern, start) return checked(match(text, pattern, start)) end

function string.gmatch(text, pattern, start)
  text, pattern = get_string(text, 1, "gmatch"), get_string(pattern, 2, "gmatch")
  start = start == nil and 1 or get_integer(start, 3, "gmatch")
  local previous = -1
  local function advance(first, last, ...)
    if not first then return end
    start, previous = last + 1, last
    return ...
  end
  return function() return advance(checked(find_next(text, pattern, start, previous, false))) end
end

local function concat(list, separator, first, last)
  require_table(list, 1, "concat")
  first = first == nil and 1 or get_integer(first, 3, "concat")
  last = last == nil and #list or get_integer(last, 4, "concat")
  if getmetatable(list) ~= nil then
    local items = {}
    for i = first, last do items[i] = list[i] end
    list = items
  end
  local parts = {}
  for start = first, last, items_per_concat do
    -- Lua has no line for a lack of memory, unless the script continues after it.
    local is_valid, part = pcall(raw_concat, list, separator, start, is_below(last - start, items_per_concat) and last
      or start + items_per_concat - 1)
    parts[#parts + 1] = is_valid and part or error(part, 0)
  end
  return #parts > 1 and concat(parts, separator) or parts[1] or ""
end

table.concat = concat

local function look_up(replacement, first, last, ...)
  if not first then return end
  if type(replacement) == "table" then return first, last, replacement[...] end
  return first, last, (replacement(...))
end

local function gsub(text, pattern, replacement, max)
  if type(replacement) ~= "function" and type(replacement) ~= "table" then return checked(replace(text, pattern, replacement, max)) end
  text, pattern = get_string(text, 1, "gsub"), get_string(pattern, 2, "gsub")
  max = max == nil and max_integer or get_integer(max, 4, "gsub")
  if sub(pattern, 1, 1) == "^" and max > 1 then max = 1 end
  local parts, count, copied, is_table = {}, 0, 0, type(replacement) == "table"
  while count < max do
    local previous = count == 0 and -1 or copied
    local first, last, value = look_up(replacement, checked(find_next(text, pattern, copied + 1, previous, true, is_table)))
    if not first then break end
    if value and type(value) ~= "string" and type(value) ~= "number" then
      error(format("invalid replacement value (a %s)", type(value)), 0)
    end
    count = count + 1
    parts[count] = sub(text, copied + 1, first - 1) .. (value or sub(text, first, last))
    copied = last
  end
  return concat(parts) .. sub(text, copied + 1), count
end

string.gsub = gsub

function string.rep(text, count, separator)
  text, count = get_string(text, 1, "rep"), get_integer(count, 2, "rep")
  separator = separator == nil and "" or get_string(separator, 3, "rep")
  if #text + #separator == 0 then return "" end
  if count > (max_string_length + #separator) // (#text + #separator) then error("resulting string too large", 0) end
  return raw_rep(text, count, separator)
end

function table.insert(list, position, ...)
  require_table(list, 1, "insert")
  local last, count = #list, select("#", ...)
  if count == 0 then
    list[last + 1] = position
    return
  end
  if count > 1 then error("wrong number of arguments to 'insert'", 0) end
  position = get_integer(position, 2, "insert")
  if position < 1 or position > last + 1 then bad_argument(2, "insert", "position out of bounds") end
  for i = last, position, -1 do list[i + 1] = list[i] end
  list[position] = ...
end

function table.remove(list, position)
  require_table(list, 1, "remove")
  local last = #list
  position = position == nil and last or get_integer(position, 2, "remove")
  if position ~= last and (position < 1 or position > last + 1) then bad_argument(2, "remove", "position out of bounds") end
  local value = list[position]
  for i = position, last - 1 do list[i] = list[i + 1] end
  list[position < last and last or position] = nil
  return value
end

function table.move(source, first, last, to, target)
  if target == nil then target = source end
  require_table(source, 1, "move")
  require_table(target, 5, "move")
  first, last, to = get_integer(first, 2, "move"), get_integer(last, 3, "move"), get_integer(to, 4, "move")
  if last < first then return target end
  if first <= 0 and last >= max_integer + first then bad_argument(3, "move", "too many elements to move") end
  if to > max_integer - (last - first) then bad_argument(4, "move", "destination wrap around") end
  if to > first and to <= last and source == target then
    for i = last - first, 0, -1 do target[to + i] = source[first + i] end
  else
    for i = 0, last - first do target[to + i] = source[first + i] end
  end
  return target
end

function table.unpack(list, first, last)
  if getmetatable(list) == nil then return unpack(list, first, last) end
  first = first == nil and 1 or get_integer(first, 2, "unpack")
  last = last == nil and #list or get_integer(last, 3, "unpack")
  local items = {}
  for i = first, last do items[i] = list[i] end
  return unpack(items, first, last)
end

local function is_less(one, other) return one < other end

local function sort(list, compare)
  raw_sort(list, compare == nil and is_less or function(one, other) return (compare(one, other)) end)
end

table.sort = sort

-- A finalizer would run without the hook, and so would the search along a circle of tables in __call.
function setmetatable(value, metatable)
  if type(metatable) == "table" then
    if rawget(metatable, "__gc") ~= nil then bad_argument(2, "setmetatable", "__gc is not available") end
    if type(rawget(metatable, "__call")) == "table" then bad_argument(2, "setmetatable", "__call must be a function") end
  end
  return raw_setmetatable(value, metatable)
end

function math.random(low, high)
  local bits = random_bits()
  if low == nil then return (bits >> 11) * 2.0 ^ -53 end
  if low == 0 and high == nil then return bits end
  if high == nil then low, high = 1, low end
  low, high = get_integer(low, 1, "random"), get_integer(high, 2, "random")
  if low > high then bad_argument(2, "random", "interval is empty") end
  local mask = high - low
  for shift = 0, 5 do mask = mask | (mask >> (1 << shift)) end
  while is_below(high - low, bits & mask) do bits = random_bits() end
  return low + (bits & mask)
end

local function quote(text)
  return '"' .. gsub(text, '[%c"\\]', function(special)
    return (special == '"' or special == "\\") and "\\" .. special or format("\\u%04x", byte(special))
  end) .. '"'
end

local function to_json(value, depth)
  local kind = type(value)
  if kind == "string" then return quote(value) end
  if value == nil then return "null" end
  if kind == "boolean" or number_type(value) == "integer" then return tostring(value) end
  if kind == "number" and value > -huge and value < huge then
    return format("%.14g", value) + 0 == value and format("%.14g", value) or format("%.17g", value)
  end
  if kind ~= "table" then error("JSON has no value " .. (kind == "number" and tostring(value) or "of type " .. kind), 0) end
  if depth == 32 then error("the table is nested too deeply for JSON", 0) end
  local items, count = {}, 0
  for _ in next, value do count = count + 1 end
  if count > 0 and count == #value then
    for i = 1, count do items[i] = to_json(value[i], depth + 1) end
    return "[" .. concat(items, ",") .. "]"
  end
  for key, item in next, value do items[#items + 1] = quote(get_string(key, 1, "to_json")) .. ":" .. to_json(item, depth + 1) end
  sort(items)
  return "{" .. concat(items, ",") .. "}"
end

function public.to_json(value) return (to_json(value, 0)) end

function public.date(layout, time)
  layout = get_string(layout, 1, "date")
  if #layout > 200 then bad_argument(1, "date", "longer than 200 characters") end
  return (date("!" .. layout, time or now()))
end

ha = public
string.dump, math.randomseed = nil, nil
for name in string.gmatch("collectgarbage coroutine debug dofile io load loadfile os package print require warn xpcall _G", "%S+") do
  _ENV[name] = nil
end

-- The host passes the compiled script, and keeps the results.
return function(script)
  script()
  return _ENV.on_request, _ENV.on_response, _ENV.on_connection, _ENV.on_login
end
