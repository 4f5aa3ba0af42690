namespace HaActors.Actors.Intent;

/// <summary>
/// Identifies one setting that operators can change at run time. Keys are saved to disk and sent to other nodes, so the name of a kind must
/// never change.
/// </summary>
/// <param name="Kind">The type of setting. A node also stores and replicates keys whose kind it does not know.</param>
/// <param name="Subject">The name of a node, VIP or frontend, an address, or <c>BACKEND/SERVER</c>.</param>
public readonly record struct IntentKey(string Kind, string Subject) : IComparable<IntentKey>
{
    /// <summary>Value: <see cref="OperatorIntent.Drained"/>.</summary>
    public const string Drain = "drain";

    /// <summary>Value: the name of a node.</summary>
    public const string Pin = "pin";

    /// <summary>Value: ready, drain or maint.</summary>
    public const string ServerState = "server-state";

    /// <summary>See <see cref="ServerHolds"/>.</summary>
    public const string ServerHold = "server-hold";

    /// <summary>See <see cref="AddressStates"/>. Value: ready or drain.</summary>
    public const string AddressState = "address-state";

    /// <summary>Marks the drain of an address or of <c>BACKEND/SERVER</c>, unless that is later, as one that waits. Value: drain.</summary>
    public const string AddressGrace = "address-grace";

    /// <summary>See <see cref="AddressStates"/>. Value: 0-256.</summary>
    public const string AddressWeight = "address-weight";

    /// <summary>See <see cref="CanaryMarks"/>.</summary>
    public const string Canary = "canary";

    /// <summary>A server added at run time. Value: the text form of a server entry.</summary>
    public const string AddedServer = "server";

    /// <summary>Value: <c>HOST:PORT</c>, which replaces the address of a configured server.</summary>
    public const string ServerAddress = "server-address";

    /// <summary>Value: 0-256.</summary>
    public const string ServerWeight = "server-weight";

    /// <summary>Value: ready or drain.</summary>
    public const string FrontendState = "frontend-state";

    /// <summary>Value: <c>HOST:PORT</c> of the node.</summary>
    public const string Forgotten = "forgotten";

    /// <summary>See <see cref="DrillPins"/>.</summary>
    public const string DrillPin = "drill-pin";

    /// <summary>See <see cref="IntentShard.HorizonOf"/>. Only the stamp matters.</summary>
    public const string Horizon = "horizon";

    /// <summary>True if the subject is <c>BACKEND/SERVER</c>.</summary>
    public bool IsOfServer => Kind is ServerState or ServerHold or ServerWeight or AddedServer or ServerAddress or Canary;

    /// <summary>True if discovery can bring ever new subjects, so that unused entries must be deleted.</summary>
    public bool IsPrunable => IsOfServer || Kind is AddressState or AddressWeight;

    public int CompareTo(IntentKey other) =>
        string.CompareOrdinal(Kind, other.Kind) is var byKind and not 0 ? byKind : string.CompareOrdinal(Subject, other.Subject);

    public override string ToString() => $"{Kind} {Subject}";
}
