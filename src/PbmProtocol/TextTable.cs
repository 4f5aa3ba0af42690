namespace HaActors.PbmProtocol;

/// <summary>The cells of a table, for a client that fits them to its terminal.</summary>
/// <param name="Rows">Each has one cell per column.</param>
public sealed record TextTable(IReadOnlyList<string> Head, IReadOnlyList<IReadOnlyList<string>> Rows);
