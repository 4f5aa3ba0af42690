using System.Net;
using HaActors.Config;
using HaActors.Net.Steering;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.13 that are no errors.</summary>
internal sealed class ChangesSince012(ConfigResult read) : ReleaseChanges("0.12", read)
{
    private const string ForwardingFile = "/proc/sys/net/ipv4/ip_forward";

    protected override Change[] ListChanges() =>
    [
        .. ListAccessChanges(),
        .. ListDatabaseChanges(),
        .. ListVipChanges(),
        .. ListMailChanges(),
        .. ListSiteChanges(),
        .. ListFileChanges(),
        .. ListStatusChanges(),
        .. ListLimitChanges(),
        .. ListImportChanges(),
    ];

    private Change[] ListImportChanges() =>
    [
        new(Frontends(frontend => frontend.Http is { NormalizesHost: false }),
            "HTTP/2 and absolute URIs lose a default port in their host. A rule that names HOST:80 or HOST:443 must also name HOST"),
    ];

    private Change[] ListAccessChanges() =>
    [
        new(
            Settings.Admin.Pbm is { Endpoint.Address: { } host, Remote: PbmLevel.User } && !IPAddress.IsLoopback(host)
                ? ["ha.admin.pbm.host"]
                : [],
            "clients on other machines now only read. Use the REST API for changes, or set ha.admin.pbm.remote = admin"),
        new(
            Sites(site => site.Monitor is { } monitor && monitor.Url.Query.Length > 0),
            "the query of the monitor was shown in alerts, logs and pages. If it has a token, replace that"),
        new(
            from token in Settings.Admin.Http?.Tokens ?? [] where token.Level == PbmLevel.Admin select $"token {token.Name}",
            "the level admin can read all secrets. After the upgrade, give a token for deployments level = deploy"),
        new(
            Frontends(frontend => frontend.Kernel is { IsDirect: false } && !IsRouter()),
            "the node now forwards only its services' connections and those of their servers. If this machine forwards other traffic, "
            + "set net.ipv4.ip_forward = 1 first"),
    ];

    private static bool IsRouter() => File.Exists(ForwardingFile) && File.ReadAllText(ForwardingFile).Trim() != "0";

    private Change[] ListDatabaseChanges() =>
    [
    ];

    private Change[] ListVipChanges() =>
    [
        new(
            DatabasePorts.Of(Services).Keys.Order(StringComparer.Ordinal).Select(vip => $"VIP {vip}"),
            "a move now resets the sessions of another program's database; if two machines may take writes, write drain-timeout = 5m"),
        new(
            Backends(backend => Services.Frontends.Any(each => each is { Kernel: not null, Binds: [_, ..] } && each.Backend == backend.Name)
                && backend.Servers.Any(server => server.Health is { ShutdownSessions: false, KeepsSessions: false })),
            "mode kernel now resets the TCP connections to a silent host; to keep them, write on-marked-down = none"),
    ];

    private Change[] ListMailChanges() =>
    [
        new(Services.Mailboxes?.RulesWithDomain is null ? [] : ["ha.mailboxes"],
            "the hash of mail users keeps the domain, and the status warns. Once all nodes run 0.13, write ha.mailboxes.hash-domain = off, "
            + "or on if equal names in different domains are different users"),
    ];

    private Change[] ListSiteChanges() =>
    [
    ];

    private Change[] ListFileChanges() =>
    [
        new(
            from file in Read.Overlay?.Files ?? [] where Read.EntryCounts.ContainsKey(file.Copy) select file.Original,
            "shared files are no longer merged, and a start publishes changed ones. A job that rewrites a quickly changing list on "
                + "several nodes needs haactors config publish FILE instead of a reload"),
        new(
            Services.Frontends.SelectMany(each => each.Tls?.Certificates ?? []).Where(each => each.IsFromFiles)
                .Select(each => (each.Origin ?? each).ChainFile),
            "a certificate from another private CA needs haactors config publish FILE; a reload keeps the previous one"),
    ];

    private Change[] ListStatusChanges() =>
    [
    ];

    private Change[] ListLimitChanges() =>
    [
    ];
}
