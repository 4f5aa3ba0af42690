using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Traffic;

/// <summary>Reads a backend's <c>discovery</c> block.</summary>
internal static class DiscoveryReader
{
    private const int DnsPort = 53;

    private static readonly string[] Types = ["file", "srv", "docker", "nodes"];

    /// <returns>Null if the backend has no such block.</returns>
    public static DiscoverySettings? Read(Section backend)
    {
        if (backend.GetBlock("discovery") is not { } block)
            return null;

        var section = new Section(backend.Reading, block);
        DiscoverySettings? source = Array.FindAll(Types, type => section.Find(type) is not null) switch
        {
            ["file"] => new FileDiscovery(ReadAbsolutePath(section, "file")),
            ["docker"] => new DockerDiscovery(ReadAbsolutePath(section, "docker")),
            ["nodes"] => new NodeDiscovery(section.GetInt("nodes", 1, ushort.MaxValue)),
            ["srv"] => ReadSrv(section),
            _ => null,
        };
        if (source is null)
            section.Reading.Fail(block, $"must have exactly one of: {string.Join(", ", Types)}");
        source ??= new FileDiscovery("");
        if (section.Find("interval") is not null)
            source = source with { Interval = section.GetDuration("interval", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1)) };
        section.RejectUnknownKeys();
        return source;
    }

    private static string ReadAbsolutePath(Section section, string key)
    {
        if (section.GetScalar(key) is { Text: not ['/', ..] } relative)
            section.Reading.Fail(relative, "must be an absolute path");
        return section.GetText(key);
    }

    private static SrvDiscovery ReadSrv(Section section)
    {
        if (section.GetScalar("srv") is { } name && !Names.IsHostName(name.Text))
            section.Reading.Fail(name, "must be a DNS name such as _http._tcp.example.com");
        var servers = ImmutableArray.CreateBuilder<IPEndPoint>();
        foreach (var server in section.Find("name-servers") is null ? [] : section.GetList("name-servers"))
        {
            if (Endpoints.TryParseIPv4(server.Text, out var address) || Endpoints.TryParseIPv6(server.Text, out address))
                servers.Add(new IPEndPoint(address, DnsPort));
            else if (Endpoints.TryParseAddressPort(server.Text, out _) || Endpoints.TryParseIPv6Endpoint(server.Text, out _))
                servers.Add(IPEndPoint.Parse(server.Text));
            else
                section.Reading.Fail(server, "must be \"ADDRESS\", \"ADDRESS:PORT\" or \"[IPV6-ADDRESS]:PORT\"");
        }

        return new SrvDiscovery(section.GetText("srv"), servers.ToImmutable());
    }
}
