using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Net.Native.Lua;
using HaActors.Proxy.Scripts;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Scripts;

/// <summary>
/// Runs generated calls with the replaced library functions, and with Lua's own in a plain state. Each seed has 1,000 patterns, so
/// HA_PATTERN_SEEDS=1000 compares a million.
/// </summary>
public sealed class LuaLibraryTests
{
    private const string Generator = """
        local state = SEED * 7919 + 1
        local function draw(count)
          state = state * 6364136223846793005 + 1442695040888963407
          return (state >> 33) % count + 1
        end
        local function pick(list) return list[draw(#list)] end
        local function join(list, max)
          local text = ""
          for _ = 2, draw(max + 1) do text = text .. pick(list) end
          return text
        end
        local function show(name, is_valid, ...)
          local line = name .. " " .. tostring(is_valid)
          for i = 1, select("#", ...) do
            local value = select(i, ...)
            line = line .. "|" .. (type(value) == "table" and "table" or type(value) .. tostring(value))
          end
          ha.log(line)
        end

        """;

    private const string Patterns = """
        local characters = { "a", "a", "b", "b", "A", "1", " ", "(", ")", "]", "-", "%", "^", "$", ".", "\0", "\n", "\xe9", "ab", "=" }
        local items = {
          "a", "b", "a", ".", ".", "%a", "%d", "%s", "%w", "%W", "%p", "%l", "%u", "%x", "%c", "%g", "%S", "%A", "%z", "%.", "%%",
          "%]", "%", "[ab]", "[^a]",
          "*", "*", "+", "+", "-", "-", "?", "?", "(", ")", "(", ")", "()", "(.-)", "(%w+)", "(a*)", "^", "$", "[", "]", "[^",
          "[a-b]", "[%d-]", "[]]", "[^]]", "[a-]", "[ -%%]", "%b()", "%baa", "%b", "%f[%w]", "%f[^a]", "%f", "%1", "%2", "%0", "\0", "\xe9",
        }
        local replacements = { "x", "%0", "%1", "%2", "%%", "%", "%z", "-" }
        local function all(text, pattern, start)
          local found = ""
          for one, two in string.gmatch(text, pattern, start) do found = found .. "<" .. one .. "," .. tostring(two) .. ">" end
          return found
        end
        local function swap(one, two) return two or (one == "a" and {}) or (one ~= "b" and one .. "!") end
        function on_request()
          for _ = 1, 1000 do
            local text, pattern = join(characters, 12), (draw(6) == 1 and "^" or "") .. join(items, 5)
            local start, max = draw(3) == 1 and draw(30) - 15 or nil, draw(4) == 1 and draw(4) - 2 or nil
            local name = string.format("%q %q %s %s", text, pattern, start, max)
            show("find " .. name, pcall(string.find, text, pattern, start, draw(8) == 1))
            show("match " .. name, pcall(string.match, text, pattern, start))
            show("gmatch " .. name, pcall(all, text, pattern, start))
            show("gsub " .. name, pcall(string.gsub, text, pattern, join(replacements, 2), max))
            show("gsub " .. name, pcall(string.gsub, text, pattern, draw(2) == 1 and swap or { a = 1, b = false, [1] = "one" }, max))
          end
          show("deep", pcall(string.match, string.rep("a", 199), string.rep("a?", 199)))
          show("deeper", pcall(string.match, string.rep("a", 200), string.rep("a?", 200)))
          show("captures", pcall(string.match, "a", string.rep("()", 32)))
          show("captures", pcall(string.match, "a", string.rep("()", 33)))
          show("numbers", pcall(string.gsub, 1223, 2, 4.5))
          show("far", pcall(string.find, string.rep("a", 9000) .. "b", string.rep("a", 100) .. "b"))
        end
        """;

    // The wording of a bad argument is not part of Lua's manual, so only the failure counts.
    private const string Tables = """
        local function number() return pick({ -1, 0, 1, 1, 2, 2, 3, 4, 5, 7, "2", 2.0, 1.5, "x" }) end
        local function optional() return draw(3) > 1 and number() or nil end
        local function descending(a, b) return tostring(a) > tostring(b) end
        local function create(max)
          local list = {}
          for i = 2, draw(max) do list[i - 1] = draw(2) == 1 and draw(9) or "v" .. draw(9) end
          return list
        end
        local function try(name, action, ...)
          local results = table.pack(pcall(action, ...))
          show(name, table.unpack(results, 1, results[1] and results.n or 1))
        end
        function on_request()
          for _ = 1, 500 do
            local list, other = create(7), create(3)
            local proxy = setmetatable({}, { __index = list, __newindex = list, __len = function() return #list end })
            local subject = draw(4) == 1 and proxy or list
            local step = draw(8)
            if step == 1 then try("append", table.insert, subject, "new") end
            if step == 2 then try("insert", table.insert, subject, number(), "new") end
            if step == 3 then try("remove", table.remove, subject, optional()) end
            if step == 4 then try("move", table.move, subject, number(), number(), number(), draw(2) == 1 and other or nil) end
            if step == 5 then try("concat", table.concat, subject, pick({ "", ", ", 1 }), optional(), optional()) end
            if step == 6 then try("unpack", table.unpack, subject, optional(), optional()) end
            if step == 7 then try("sort", table.sort, subject, draw(2) == 1 and descending or nil) end
            if step == 8 then try("rep", string.rep, pick({ "", "ab", 5 }), number(), draw(2) == 1 and "-" or nil) end
            for i = -1, 14 do show(i, true, list[i], other[i]) end
          end
          try("long", table.concat, create(1000), ",")
        end
        """;

    [Fact]
    public void Generated_patterns_give_the_results_and_errors_of_Lua() => Compare(Patterns);

    [Fact]
    public void Generated_calls_of_the_table_functions_give_the_results_of_Lua() => Compare(Tables);

    [Fact]
    public void State_has_exactly_the_globals_that_the_compiler_knows()
    {
        using var program = TestScripts.Load("function on_request() for name in pairs(_ENV) do ha.log(name) end end");
        var host = new TestScripts.Host();

        program.Call(ScriptHandler.OnRequest, ref host, long.MaxValue);

        Assert.DoesNotContain("os", host.Lines);
        TestScripts.Compile($"function on_request() {string.Concat(host.Lines.Select(name => $"local _ = {name} "))} end");
    }

    private static void Compare(string cases)
    {
        foreach (var seed in TestSeeds.List("HA_PATTERN_SEEDS", 3))
        {
            var source = Generator.Replace("SEED", $"{seed}") + cases;
            using var program = TestScripts.Load(source);
            var host = new TestScripts.Host();
            program.Call(ScriptHandler.OnRequest, ref host, long.MaxValue);
            Assert.Equal("", program.Lua.Error);

            var expected = RunPlain(source);
            Assert.InRange(expected.Count, 5000, 10_000);
            Assert.Equal(expected.Count, host.Lines.Count);
            foreach (var (plain, own) in expected.Zip(host.Lines).Where(pair => pair.First != pair.Second))
                Assert.Equal(WithoutPlace(plain), WithoutPlace(own));
        }
    }

    // Lua adds the caller's line to an error if the caller is a Lua function. Releases differ in the rest of two messages.
    private static string WithoutPlace(string line) => Regex.Replace(
        line, @"test\.lua:\d+: |(?<=invalid capture index %\d+) in .*|(?<=invalid replacement value \(a table\)) in .*", "");

    private static List<string> RunPlain(string source)
    {
        using var lua = new LuaState();
        var host = new TestScripts.Host();
        Assert.Null(lua.Load(Encoding.UTF8.GetBytes($"ha = {{ log = ... }} {source}\non_request()"), "test.lua"));
        lua.PushHostFunction((int)ScriptFunction.Log);
        lua.Call(ref host, arguments: 1, results: 0, long.MaxValue);
        Assert.Equal("", lua.Error);
        return host.Lines;
    }
}
