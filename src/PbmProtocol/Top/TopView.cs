namespace HaActors.PbmProtocol.Top;

/// <summary>A view of <c>top</c>, selected by its number key.</summary>
/// <param name="Palette">The command group whose <c>show</c> command provides the view's table.</param>
/// <param name="Columns">In display order. Columns that the node does not provide are hidden.</param>
/// <param name="Names">The columns that identify a row.</param>
public sealed record TopView(string Title, string Palette, string[] Columns, string[] Names)
{
    /// <summary>The name of the rate column, which the client computes from the difference between consecutive refreshes.</summary>
    public const string Rate = "rate";

    public static readonly TopView[] All =
    [
        new(
            "Servers",
            "lb",
            ["backend", "server", "condition", "sessions", Rate, "since", "weight", "total", "check"],
            ["backend", "server"]),
        new("Addresses", "vip", ["name", "owner", "addresses", "state", "priority", "since", "ranking", "cause"], ["name"]),
        new(
            "Nodes",
            "node",
            ["name", "status", "address", "vips", "sessions", "weight", "drained", "unreachable", "bytesIn", "bytesOut"],
            ["name"]),
    ];

    public string KeyOf(IReadOnlyDictionary<string, string> row) => string.Join('/', Names.Select(row.GetValueOrDefault));
}
