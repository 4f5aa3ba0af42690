using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native.Lua;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Scripts;

/// <summary>What all scripts of one loop share. Its buffers are created at the first call.</summary>
internal sealed class ScriptWorkspace(EventLoop loop, ScriptRegistry registry)
{
    private const int MaxValueLength = 250;
    private const int MaxValues = 256;

    private readonly Dictionary<string, (RequestValue Value, byte[] Argument)> _values = [];

    public ScriptBuffers Buffers => field ??= new();

    /// <summary>For the run with the request's own path.</summary>
    public ScriptDecision Own => field ??= new(4 * loop.Memory.BufferSize);

    /// <summary>For the runs with its other readings.</summary>
    public ScriptDecision Other => field ??= new(4 * loop.Memory.BufferSize);

    /// <summary>Holds a name of <see cref="Matching.PageNames"/> or <see cref="Matching.StemNames"/>.</summary>
    public byte[] Name => field ??= new byte[2 * loop.Memory.BufferSize];

    /// <summary>Stands in for that of a request, during the call for a connection or login.</summary>
    public ScriptMemory ConnectionMemory => field ??= new();

    public HashSet<long> ErrorStatuses => field ??= [.. ErrorResponses.Statuses.Select(status => (long)status)];

    /// <summary>Returns this loop's instance of a script. Called on the thread that compiles a configuration.</summary>
    /// <exception cref="ListenException">The script's top level fails.</exception>
    public LoopScript Load(ScriptSettings script) => registry.Get(script).LoadOn(loop.Index);

    /// <summary>Parses the argument of <c>ha.get</c>, or returns the earlier result.</summary>
    /// <exception cref="LuaException">There is no such value.</exception>
    public (RequestValue Value, byte[] Argument) FindValue(ReadOnlySpan<byte> call)
    {
        Span<char> text = stackalloc char[MaxValueLength];
        if (!Encoding.Latin1.TryGetChars(call, text, out var length))
            throw new LuaException($"the name of a value is longer than {MaxValueLength} characters");
        if (_values.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(text[..length], out var known))
            return known;
        if (_values.Count == MaxValues)
            _values.Clear();
        try
        {
            var name = new string(text[..length]);
            return _values[name] = RequestValue.Parse(name);
        }
        catch (FormatException error)
        {
            throw new LuaException(error.Message);
        }
    }
}
