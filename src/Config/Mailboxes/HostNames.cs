using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Mailboxes;

/// <summary>The hosts that the map and <c>default-server</c> may name.</summary>
/// <param name="backend">Any backend with <c>balance = user</c>; null if there is none.</param>
internal sealed class HostNames(BackendSettings? backend)
{
    /// <summary>Empty with <c>to-nodes</c>.</summary>
    public ImmutableArray<MailHost> Configured { get; } = backend is null ? [] : Of(backend);

    public string Rule => Configured.IsEmpty
        ? "must be the IP address of a node"
        : $"must be the host of a server, without its port: {string.Join(", ", Configured.Select(host => host.Name))}";

    public static ImmutableArray<MailHost> Of(BackendSettings backend) =>
    [
        .. backend.Servers.Select(server => new MailHost(server.Host.ToLowerInvariant(), server.Weight))
            .OrderBy(host => host.Name, StringComparer.Ordinal),
    ];

    /// <summary>Returns the <see cref="MailHost.Name"/> for a text, or null if the text breaks the <see cref="Rule"/>.</summary>
    public string? Find(string text)
    {
        var isAddress = Endpoints.TryParseIPv4(text, out var address) || Endpoints.TryParseIPv6(text.Trim('[', ']'), out address);
        var name = isAddress ? $"{address}" : text.ToLowerInvariant();
        var isKnown = Configured.IsEmpty ? isAddress || backend is null : Configured.Any(host => host.Name == name);
        return isKnown ? name : null;
    }
}
