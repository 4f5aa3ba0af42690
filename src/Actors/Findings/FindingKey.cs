using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Findings;

/// <summary>The parts of <see cref="Finding.Key"/>. Alerts store keys and share them between nodes, so their format is fixed.</summary>
/// <param name="Group">One of the constants, or the kind of a problem.</param>
internal readonly record struct FindingKey(string Group, string Subject)
{
    public const string Server = "server", Backend = "backend", Frontend = "frontend", Node = "node", Vip = "vip";

    /// <summary>Several servers that fail together. The subject is the first address.</summary>
    public const string Servers = "servers";

    /// <summary>The warning of one site or backend. It is not that of the servers, so that no neighbour's alert can hide it.</summary>
    public const string Failing = "failing";

    public static FindingKey Parse(string key) => key.Split(' ', 2) is [var group, var subject] ? new(group, subject) : new(key, "");

    /// <summary>The sites that use the same servers share a key.</summary>
    public static FindingKey OfServers(BackendView backend) =>
        backend.Servers.Select(server => server.Address).Distinct().Order(StringComparer.Ordinal).ToList() switch
        {
            [] => new(Backend, backend.Name),
            [var only] => new(Server, only),
            [var first, ..] => new(Servers, first),
        };

    public static FindingKey OfFailing(BackendView backend) => new(Failing, backend.Site.Length > 0 ? backend.Site : backend.Name);

    public static FindingKey OfProblem(StatusMessages.ProblemRow row, string subject, string node) => row.Kind.GetTraits().Subject switch
    {
        SubjectKind.Node => new(Node, node),
        SubjectKind.Machine => new(row.KindName, node),
        // An open alert is not sent again for a new reason, so a hold would go unnoticed behind that of the server's failure.
        SubjectKind.Server when row.Kind != ProblemKind.HeldServer => new(Server, subject),
        SubjectKind.Certificate => new("certificate", subject),
        // Every reader sees keys, and a client's request has selected that folder.
        _ when row.Kind == ProblemKind.Listing => new(row.KindName, ""),
        _ => new(row.KindName, subject),
    };

    public override string ToString() => $"{Group} {Subject}";
}
