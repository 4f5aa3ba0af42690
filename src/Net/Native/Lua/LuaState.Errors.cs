using System.Runtime.InteropServices;
using System.Text;
using static HaActors.Net.Native.Lua.LuaApi;

namespace HaActors.Net.Native.Lua;

/// <content>Compiles chunks, and gives each error the script's file and line.</content>
internal sealed unsafe partial class LuaState
{
    public const string TooLarge = "a string, a table or the depth of calls is too large";

    private const string LibraryChunk = "library";
    private const int MaxErrorLength = 200;
    private const int MaxSearchedFrames = 150;

    private string _file = "";
    private string? _error;
    private int _line;

    /// <summary>The error of the latest call, as <c>FILE:LINE: TEXT</c>.</summary>
    public string Error => _error switch
    {
        null => "",
        _ when _error.StartsWith($"{_file}:", StringComparison.Ordinal) => _error,
        _ => _line > 0 ? $"{_file}:{_line}: {_error}" : $"{_file}: {_error}",
    };

    /// <summary>Compiles a script, and pushes it as a function. Returns the syntax error instead, if there is one.</summary>
    public string? Load(ReadOnlySpan<byte> source, string file)
    {
        _file = file;
        if (source.StartsWith(Encoding.UTF8.Preamble))
            source = source[Encoding.UTF8.Preamble.Length..];
        return luaL_loadbufferx(_state, source, source.Length, $"@{file}", "t") == 0 ? null : DescribeErrorValue();
    }

    /// <summary>Like <see cref="Load"/>, for code whose errors count as those of the script's calling line.</summary>
    public void LoadLibrary(ReadOnlySpan<byte> source)
    {
        if (luaL_loadbufferx(_state, source, source.Length, $"={LibraryChunk}", "t") != 0)
            throw new InvalidOperationException(DescribeErrorValue());
    }

    /// <summary>Returns the bytecode of the function at the top of the stack.</summary>
    public byte[] Dump()
    {
        using var output = new MemoryStream();
        using var handle = new GCHandle<MemoryStream>(output);
        _ = lua_dump(_state, &Write, GCHandle<MemoryStream>.ToIntPtr(handle), strips: 0);
        return output.ToArray();
    }

    [UnmanagedCallersOnly]
    private static int Write(nint state, byte* bytes, nint length, nint output)
    {
        GCHandle<MemoryStream>.FromIntPtr(output).Target.Write(new ReadOnlySpan<byte>(bytes, (int)length));
        return 0;
    }

    // The message handler. Within a hook, Lua calls no other hook, so a handler written in Lua could not be stopped.
    [UnmanagedCallersOnly]
    private static int OnError(nint state)
    {
        OwnerOf(state).FindLine();
        return 1;
    }

    private void FindLine()
    {
        DebugRecord frame;
        var isNeeded = Outcome != LuaOutcome.Ended;
        for (var level = 0; isNeeded && _line <= 0 && level < MaxSearchedFrames && lua_getstack(_state, level, &frame) != 0; level++)
        {
            if (lua_getinfo(_state, "Sl", &frame) != 0 && *frame.Source == '@')
                _line = frame.CurrentLine;
        }
    }

    private string DescribeErrorValue()
    {
        if (TypeOf(-1) is not (LuaType.String or LuaType.Number))
            return "raised an error that is not a string";
        var bytes = GetString(-1);
        var text = Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, MaxErrorLength)]);
        return text.StartsWith($"{LibraryChunk}:", StringComparison.Ordinal) ? text[(text.IndexOf(' ') + 1)..] : text;
    }
}
