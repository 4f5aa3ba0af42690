---@meta
-- Type definitions of HaActors scripts for the Lua language server. Add this folder to its setting workspace.library.
-- luacheck: globals ha, no unused args

---@alias ha.Format "hex"|"base64"|"base64url"|"url"|"form"|"raw"
---@alias ha.Algorithm "md5"|"sha1"|"sha256"|"sha384"|"sha512"

ha = {}

---The request's method.
---@return string
function ha.method() end

---The request's host in lower case, without its port.
---@return string
function ha.host() end

---The normalized path. The script runs again for its other spellings, and any refusal wins.
---@return string
function ha.path() end

---The path exactly as the client sent it.
---@return string
function ha.sent_path() end

---The query without its question mark.
---@return string
function ha.query() end

---The first query parameter of this name, decoded.
---@param name string
---@return string?
function ha.param(name) end

---All lines of a header, joined. In on_response, it is the response's.
---@param name string
---@return string?
function ha.header(name) end

---A list of one header's lines, or all headers by lower-case name.
---@param name? string
---@return table
function ha.headers(name) end

---Like header, but always of the request.
---@param name string
---@return string?
function ha.request_header(name) end

---The first request cookie of this name.
---@param name string
---@return string?
function ha.cookie(name) end

---The response's status, in on_response.
---@return integer
function ha.status() end

---The client's address.
---@return string
function ha.client() end

---The server name of the client's TLS handshake, in lower case.
---@return string?
function ha.server_name() end

---The user of basic-auth, or in on_login the mail user in lower case.
---@return string?
function ha.user() end

---A variable that an earlier rule or handler has set.
---@param name string
---@return string?
function ha.var(name) end

---Any variable of rules, such as "ssl_c_s_dn(CN)".
---@param value string
---@return string?
function ha.get(value) end

---Replaces all headers of this name when the handler ends. Nil deletes them.
---@param name string
---@param text string|number|nil
function ha.set_header(name, text) end

---Adds a header when the handler ends.
---@param name string
---@param text string|number
function ha.add_header(name, text) end

---Removes all headers of this name when the handler ends.
---@param name string
function ha.del_header(name) end

---Adds a header to whatever response follows.
---@param name string
---@param text string|number
function ha.add_response_header(name, text) end

---Replaces the path with a percent-encoded one, and keeps the query.
---@param path string
function ha.set_path(path) end

---Replaces the query with a percent-encoded one.
---@param query string
function ha.set_query(query) end

---Stores a text for later rules, on_response and logs.
---@param name string
---@param text string|number|nil
function ha.set_var(name, text) end

---Selects one of the script's backends, in a frontend.
---@param name string
function ha.use_backend(name) end

---Selects one of the routes of the site or path.
---@param name string
function ha.use_route(name) end

---Responds, and ends the handler.
---@param status integer
---@param body? string
---@param content_type? string
function ha.respond(status, body, content_type) end

---Redirects, and ends the handler.
---@param url string
---@param status? 301|302|303|307|308
function ha.redirect(url, status) end

---Refuses with an error page or a redirect, and ends the handler.
---@param status? integer
---@param url? string
function ha.deny(status, url) end

---Looks a key up in one of the script's maps.
---@param map string
---@param key string?
---@return string?
function ha.map(map, key) end

---Whether one of the script's lists has the address, by default the client's.
---@param list string
---@param address? string
---@return boolean
function ha.listed(list, address) end

---Adds to one of the script's counters, and returns the period's total on all nodes.
---@param counter string
---@param key string
---@param amount? integer
---@return integer
function ha.count(counter, key, amount) end

---Writes a line to the node's log.
---@param text string|number
function ha.log(text) end

---The seconds since 1970.
---@return integer
function ha.now() end

---Like os.date, in UTC.
---@param format string
---@param time? integer
---@return string|table
function ha.date(format, time) end

---A digest, by default in hex.
---@param algorithm ha.Algorithm|"crc32"
---@param text string
---@param format? ha.Format
---@return string
function ha.hash(algorithm, text, format) end

---An HMAC with one of the script's keys, by default in hex.
---@param key string
---@param algorithm ha.Algorithm
---@param text string
---@param format? ha.Format
---@return string
function ha.hmac(key, algorithm, text, format) end

---Compares in constant time. Nil equals nothing.
---@param one string?
---@param other string?
---@return boolean
function ha.equal(one, other) end

---Encodes a text.
---@param format ha.Format
---@param text string
---@return string
function ha.encode(format, text) end

---Decodes a text. Returns nil for an invalid one.
---@param format ha.Format
---@param text string?
---@return string?
function ha.decode(format, text) end

---JSON with sorted keys.
---@param value any
---@return string
function ha.to_json(value) end

---The value of a JSON text. Returns nil for an invalid one.
---@param text string?
---@return any
function ha.from_json(text) end
