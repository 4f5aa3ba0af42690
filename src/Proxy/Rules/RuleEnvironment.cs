using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Rules;

/// <summary>Everything that the rules of one loop can reach besides the message and its client.</summary>
internal sealed class RuleEnvironment(LoopMemory memory, RouteRuleSource routes)
{
    private readonly CompiledRule?[] _shared = new CompiledRule?[routes.Shared.Length];

    public RouteRuleSource Routes => routes;

    public LoopMemory Memory => memory;

    /// <summary>The per-client rates that rules track. Shared by all loops.</summary>
    public required RateTableRegistry Rates { get; init; }

    public required GeoIpLookup GeoIp { get; init; }

    public ListSlots Lists { get; } = new();

    /// <summary>Those of the path that a guard has tested last.</summary>
    public PathReadings Readings { get; } = new();

    /// <summary>Returns a backend of the configuration that is being compiled.</summary>
    public required Func<string, IRuleBackend> GetBackend { get; init; }

    /// <summary>Those of the loop, for actions that have state of their own.</summary>
    public LayerStates Layers { get; init; } = new();

    public required Func<bool> IsNodeStopping { get; init; }

    /// <summary>Scratch buffer for the output of converters while a condition is evaluated.</summary>
    public byte[] ConditionBuffer { get; } = new byte[memory.BufferSize];

    /// <summary>Scratch buffer for the text that an action is producing.</summary>
    public byte[] ActionBuffer { get; } = new byte[memory.BufferSize];

    /// <summary>The parser for the request that a connection rule inspects.</summary>
    public RequestHead InspectedRequest { get; } = new(new byte[memory.BufferSize]);

    /// <summary>Compiles a rule for this loop.</summary>
    public CompiledRule Compile(HttpRule rule)
    {
        var shared = Array.IndexOf(routes.Shared, rule);
        return shared < 0 ? new CompiledRule(rule, this) : _shared[shared] ??= new CompiledRule(rule, this);
    }
}

/// <summary>A backend that a rule selects or tests.</summary>
internal interface IRuleBackend
{
    /// <summary>The number of servers that accept new sessions.</summary>
    int ServerCount { get; }
}

internal static class RuleLoopExtensions
{
    extension(EventLoop loop)
    {
        public RuleEnvironment Rules => loop.Layers.Get<RuleEnvironment>();
    }
}
