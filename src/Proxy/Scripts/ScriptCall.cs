using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Lua;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Scripts;

/// <summary>What <c>ha.count</c> does in a run.</summary>
internal enum Counting : byte
{
    Adds,

    /// <summary>It returns what the total would be, for a name that the request may not have.</summary>
    Predicts,

    /// <summary>It returns the total, for a client that was counted earlier.</summary>
    Reads,
}

/// <summary>One run of a handler: its inputs, and the functions that it calls. They allocate only for an error or a trace.</summary>
internal readonly ref partial struct ScriptCall(BoundScript script, MessageView message, ScriptMemory memory) : ILuaHost
{
    /// <summary>A field, because a property would copy the whole view at each use.</summary>
    public readonly MessageView Message = message;

    private const int MaxCountsPerRequest = 64;
    private const int MaxAmount = 1_000_000_000;

    public BoundScript Script => script;

    public ScriptMemory Memory => memory;

    public required ScriptDecision Decision { get; init; }

    /// <summary>Replaces the path, unless it is empty.</summary>
    public ReadOnlySpan<byte> Reading { get; init; }

    /// <summary>Selects among the values that a variable has for the readings of the path.</summary>
    public int Variant { get; init; }

    public Counting Counting { get; init; }

    /// <summary>The run does not begin if <see cref="ScriptMemory.Spent"/> is greater.</summary>
    public long MaxSpent { get; init; } = long.MaxValue;

    /// <summary>The name in a mail login.</summary>
    public ReadOnlySpan<byte> LoginName { get; init; }

    private Span<byte> Buffer => script.Workspace.Buffers.Text;

    public int Invoke(LuaState lua, int function) => (ScriptFunction)function switch
    {
        ScriptFunction.RandomBits => lua.Push((long)(ulong)Draw()),
        <= ScriptFunction.FromJson and var pure => ScriptProgram.InvokePure(lua, pure, script.Workspace.Buffers),
        <= ScriptFunction.Get and var reader => Read(lua, reader),
        <= ScriptFunction.Deny and var change => Change(lua, change),
        ScriptFunction.Map => LookUp(lua),
        ScriptFunction.Listed => lua.Push(IsListed(lua)),
        ScriptFunction.Count => lua.Push(Count(lua)),
        ScriptFunction.Log => Log(lua.GetString(1)),
        ScriptFunction.Now => lua.Push(ReadTime()),
        _ => script.Keys.Get(lua.GetString(1)).Push(lua, firstArgument: 2, Buffer),
    };

    // An empty result could admit a client that the list would block.
    private static LuaException NoCopy(LuaState lua) =>
        new(MissingData.Reason = $"{Quote(lua.GetString(1))} has not been downloaded yet");

    private int LookUp(LuaState lua)
    {
        var map = script.Maps.Get(lua.GetString(1)) ?? throw NoCopy(lua);
        if (lua.IsMissing(2))
            return lua.PushNil();
        var text = new HeadWriter(Buffer);
        text.Add(lua.GetString(2));
        return map.Apply(ref text, 0) ? lua.Push(text.Written) : lua.PushNil();
    }

    private bool IsListed(LuaState lua)
    {
        var source = lua.Top > 1 ? default : Message.Source;
        Span<byte> written = stackalloc byte[16];
        // An address that is nil must not stand for the client's.
        if (lua.Top > 1)
            written = written[..(lua.IsMissing(2) ? 0 : AddressReader.Read(lua.GetString(2), AddressForm.Single, written))];
        foreach (var part in script.Lists.Get(lua.GetString(1)) ?? throw NoCopy(lua))
        {
            if (!written.IsEmpty && part.Contains(lua.Top > 1 ? written : source.AddressBytes))
                return true;
        }

        return false;
    }

    private long Count(LuaState lua)
    {
        var table = script.Counters.Get(lua.GetString(1));
        var amount = lua.IsMissing(3) ? 1 : lua.GetInteger(3);
        if (amount is < 0 or > MaxAmount)
            throw new LuaException($"the amount must be 0-{MaxAmount}");
        var key = new ScriptMemory.CountedKey(table, KeyHash.Of(lua.GetString(2)).Number, (2 * (int)script.Handler) + Math.Sign(amount));
        var isKnown = memory.Counts.TryGetValue(key, out var known);
        // The largest amount counts, so that another spelling of an expensive path is no cheaper.
        var missing = amount - known.Amount;
        if (isKnown && missing <= 0)
            return known.Total;
        var isReal = Counting == Counting.Adds && missing > 0 && Message.Client.Trace is null;
        if (!isKnown && !isReal)
            known.Total = ReadCount(table, key.Key);
        if (Counting != Counting.Adds)
        {
            Decision.WouldCount |= missing > 0;
            return known.Total + (Counting == Counting.Predicts ? missing : 0);
        }

        if (!isKnown && memory.Counts.Count == MaxCountsPerRequest)
            throw new LuaException($"a request can count at most {MaxCountsPerRequest} keys");
        var total = isReal ? table.Add(key.Key, Message.Now, missing) : known.Total + missing;
        memory.Counts[key] = (amount, total);
        return total;
    }

    private long ReadCount(RateTable table, UInt128 key) => Message.Client.Trace switch
    {
        { IsPreview: true } => 0,
        { Example: { } example } => example.Counted,
        _ => table.Get(key, Message.Now),
    };

    private int Log(ReadOnlySpan<byte> text)
    {
        Decision.Add(ScriptFunction.Log, default, text[..Math.Min(text.Length, ScriptStats.MaxLineLength)]);
        return 0;
    }

    private long ReadTime()
    {
        if (memory.Time == 0)
            memory.Time = Message.Client.Trace?.Example is { Time: > 0 and var time } ? time : DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        return memory.Time;
    }

    /// <summary>Returns the next of a sequence that clients cannot predict, and that is the same in all runs for a request.</summary>
    private UInt128 Draw()
    {
        Span<byte> block = stackalloc byte[SHA256.HashSizeInBytes];
        if (memory.Seed is null)
        {
            RandomNumberGenerator.Fill(block);
            memory.Seed = Message.Client.Trace?.Example is null ? MemoryMarshal.Read<UInt128>(block) : 0;
        }

        BinaryPrimitives.WriteUInt128LittleEndian(block, memory.Seed.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(block[16..], StableHash.Compute(script.Settings.Name, (ulong)script.Handler));
        BinaryPrimitives.WriteInt64LittleEndian(block[24..], Decision.Draws++);
        SHA256.HashData(block, block);
        return MemoryMarshal.Read<UInt128>(block);
    }

    private LuaException Unavailable(ScriptFunction function) =>
        new($"ha.{ScriptSettings.NameOf(function)} is not available in {ScriptSettings.NameOf(script.Handler)}");
}
