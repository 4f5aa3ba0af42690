using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native.Lua;
using HaActors.Proxy.Scripts;

namespace HaActors.Proxy.Tests.Scripts;

/// <summary>Compiles scripts, and runs them without a request.</summary>
internal static class TestScripts
{
    public static ScriptSettings Compile(string source)
    {
        Assert.SkipUnless(ScriptCompiler.IsAvailable, "needs Lua: Debian package liblua5.4-0");
        List<string> errors = [];
        var script = ScriptCompiler.Compile(new("test", "test.lua", [.. Encoding.UTF8.GetBytes(source)]), (_, _) => null, errors);
        Assert.Empty(errors);
        return script with { Version = source };
    }

    public static ScriptProgram Load(string source) =>
        ScriptProgram.Load(Compile(source), new(), long.MaxValue, out var error) ?? throw new InvalidOperationException(error);

    /// <summary>Has the functions that need no request, and collects the lines of <c>ha.log</c>.</summary>
    public readonly struct Host() : ILuaHost
    {
        private readonly ScriptBuffers _buffers = new();

        public List<string> Lines { get; } = [];

        public int Invoke(LuaState lua, int function)
        {
            if ((ScriptFunction)function != ScriptFunction.Log)
                return ScriptProgram.InvokePure(lua, (ScriptFunction)function, _buffers);
            Lines.Add(Encoding.Latin1.GetString(lua.GetString(1)));
            return 0;
        }
    }
}
