namespace HaActors.Pbm.Top;

/// <summary>What <c>pbm top</c> can show, by the key of its number.</summary>
/// <param name="Palette">That shows it.</param>
/// <param name="Columns">In their order; of those that a node lacks nothing is shown.</param>
/// <param name="Names">The columns that name a row.</param>
internal sealed record TopView(string Title, string Palette, string[] Columns, string[] Names)
{
    /// <summary>Counted here, from one look to the next.</summary>
    public const string Rate = "rate";

    public static readonly TopView[] All =
    [
        new("Servers", "lb", ["backend", "server", "address", "state", "admin", "weight", "sessions", Rate, "total", "check"], ["backend", "server"]),
        new("Addresses", "vip", ["name", "owner", "addresses", "state", "priority", "since", "ranking", "cause"], ["name"]),
        new("Nodes", "node", ["name", "status", "address", "vips", "sessions", "weight", "drained", "unreachable", "bytesIn", "bytesOut"], ["name"]),
    ];

    public string KeyOf(IReadOnlyDictionary<string, string> row) => string.Join('/', Names.Select(row.GetValueOrDefault));
}
