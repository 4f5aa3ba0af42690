using System.Runtime.CompilerServices;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Lua;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Scripts;

/// <summary>One version of a script on one loop: its Lua state, and the clients that have run it out of time.</summary>
internal sealed class LoopScript
{
    /// <summary>If more clients overrun within <see cref="PenaltyMilliseconds"/>, all clients get the short limit for that time.</summary>
    public const int MaxSlowClients = 32;

    public const long PenaltyMilliseconds = 1000;

    // The top level is deterministic, and has met its limit once.
    private const long ReloadLimit = 20 * ScriptLimits.TopLevel;

    private readonly (UInt128 Client, long Until)[] _slowClients = new (UInt128, long)[MaxSlowClients];
    private ScriptProgram? _program;
    private long _anySlowUntil;
    private long _allSlowUntil;
    private Task _closing = Task.CompletedTask;

    /// <exception cref="ListenException">The script's top level fails.</exception>
    public LoopScript(SharedScript shared, CounterCell counters, ScriptBuffers buffers)
    {
        Shared = shared;
        Counters = counters;
        var error = ScriptCompiler.MissingLibrary;
        _program = ScriptCompiler.IsAvailable ? ScriptProgram.Load(shared.Settings, buffers, ScriptLimits.TopLevel, out error) : null;
        if (_program?.Lua.Size > ScriptLimits.StateSize / 4)
            error = $"{shared.Settings.FileName}: its top level uses more than 1 MB; move the data into a map";
        if (error.Length > 0)
            throw new ListenException($"ha.scripts.{shared.Settings.Name}: {error}", Errno.Invalid);
    }

    public SharedScript Shared { get; }

    public CounterCell Counters { get; }

    /// <summary>Returns the client's IPv4 address or IPv6 /64.</summary>
    public static UInt128 IdentifyClient(scoped in MessageView message)
    {
        var source = message.Client.Source;
        var address = AddressRanges.ToUInt128(source.AddressBytes);
        return source.AddressBytes.Length == 4 ? address : address >> 64 << 64;
    }

    /// <summary>Runs a handler, and leaves the result in the call's decision.</summary>
    public void Run(scoped in ScriptCall call)
    {
        call.Decision.Clear();
        // A route trace must not change the globals that real requests see.
        if (call.Message.Client.Trace is { IsPreview: false })
        {
            using var scratch = Load(call);
            Run(scratch, call, ScriptLimits.Run);
            return;
        }

        if (call.Memory.Spent > call.MaxSpent)
        {
            call.Decision.Fail($"{Shared.Settings.FileName}: ran out of time for the spellings of a path", isOutOfTime: true);
            return;
        }

        if (_program?.Lua.Size > ScriptLimits.StateSize)
            DiscardProgram();
        var limit = FindLimit(call);
        Run(_program ??= Load(call), call, limit);
        Counters.Add(ScriptStats.Nanoseconds, _program?.Lua.Budget.Charged ?? 0);
        if (call.Decision.IsOutOfTime && limit > ScriptLimits.AfterOverrun)
            Penalize(IdentifyClient(call.Message), call.Message.Now);
    }

    private static void Run(ScriptProgram? program, scoped in ScriptCall call, long limit)
    {
        if (program is null)
            return;
        var lua = program.Lua;
        if (!program.Call(call.Script.Handler, ref Unsafe.AsRef(in call), limit))
            call.Decision.Fail($"{call.Script.Settings.FileName}: a handler must not return a value; to refuse, call ha.deny");
        else if (lua.Outcome >= LuaOutcome.Failed)
            call.Decision.Fail(lua.Error, lua.Outcome == LuaOutcome.OutOfTime);
        call.Memory.Spent += lua.Budget.Charged;
    }

    private ScriptProgram? Load(scoped in ScriptCall call)
    {
        var program = ScriptProgram.Load(Shared.Settings, call.Script.Workspace.Buffers, ReloadLimit, out var error);
        if (program is null)
            call.Decision.Fail(error);
        return program;
    }

    // Freeing a full state takes milliseconds. The loop does that itself only if the other thread falls behind.
    private void DiscardProgram()
    {
        if (_closing.IsCompleted)
            _closing = Task.Run(_program!.Dispose);
        else
            _program!.Dispose();
        _program = null;
        Shared.Stats.Log("its globals were reset, because they use more than 4 MB"u8);
    }

    private long FindLimit(scoped in ScriptCall call)
    {
        var now = call.Message.Now;
        if (now < _allSlowUntil)
            return ScriptLimits.AfterOverrun;
        if (now < _anySlowUntil)
        {
            var client = IdentifyClient(call.Message);
            foreach (var slow in _slowClients)
            {
                if (slow.Client == client && now < slow.Until)
                    return ScriptLimits.AfterOverrun;
            }
        }

        return Math.Clamp(ScriptLimits.Request - call.Memory.Spent, ScriptLimits.AfterOverrun, ScriptLimits.Run);
    }

    private void Penalize(UInt128 client, long now)
    {
        _anySlowUntil = now + PenaltyMilliseconds;
        foreach (ref var slow in _slowClients.AsSpan())
        {
            if (slow.Until > now)
                continue;
            slow = (client, _anySlowUntil);
            return;
        }

        _allSlowUntil = _anySlowUntil;
    }
}
