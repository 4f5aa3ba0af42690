using System.Net;
using HaActors.Net.Certificates;
using HaActors.Net.Folders;
using HaActors.Net.Health.Databases;
using HaActors.Net.Health.Http;
using HaActors.Net.Health.Mail;
using HaActors.Net.Health.Managers;
using HaActors.Net.Health.Probes;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Names;
using HaActors.Net.Native;
using HaActors.Net.Wire;

namespace HaActors.Net.Health.Factory;

/// <summary>Creates the probe for a check's type.</summary>
/// <param name="names">Resolves server names; null to use a private instance.</param>
/// <param name="time">The clock for timeouts; null for the system clock.</param>
/// <param name="certificates">Has the renewals of client certificates.</param>
public sealed class ProbeFactory(IHostNames? names = null, TimeProvider? time = null, LiveCertificates? certificates = null) : IProbeFactory
{
    private readonly IHostNames _names = names ?? new HostNames();
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly PrimaryPositions _positions = new(time ?? TimeProvider.System);
    private readonly GroupMajorities _groups = new(time ?? TimeProvider.System);
    private readonly ReplicationPaths _paths = new(time ?? TimeProvider.System);
    private readonly ExpectedPromotions _promotions = new(time ?? TimeProvider.System);
    private readonly UdpHosts _udpHosts = new(time ?? TimeProvider.System);
    private readonly OwnLinks _links = new(time ?? TimeProvider.System);
    private readonly FolderPages _folders = new(LimitedStream.MaxBytes);

    /// <summary>For monitors: returns the query that a template of PHP's fallback gives a request. Only the proxy knows them.</summary>
    public Func<string, PageProbeSettings, string>? ExpandQuery { get; init; }

    public ReplicaFreshness[] ExportReplicas() => _positions.ExportReplicas();

    /// <summary>Adds the result of <see cref="ExportReplicas"/> in the previous program.</summary>
    public void ImportReplicas(IEnumerable<ReplicaFreshness> replicas) => _positions.ImportReplicas(replicas);

    // The server's host name is passed to a check program unresolved, because the program decides where to connect.
    public IProbe Create(string backend, CheckSettings check, ServerSettings server) => check.Probe is ProgramProbeSettings program
        ? new ProgramProbe(backend, check, program, server, _time)
        : CreateWithFallback(backend, check, TargetOf(check.TargetOf(server)));

    private IProbe CreateWithFallback(string backend, CheckSettings check, ProbeTarget target)
    {
        var probe = CreateWithManager(backend, check, target);
        if (check is not { Probe.Role: { FallsBackToPrimary: true } role, Status: CheckStatus.Enabled })
            return probe;
        var primary = role with { Required = DatabaseRole.Primary, MaxLag = TimeSpan.Zero, FallsBackToPrimary = false };
        var second = check with { Probe = check.Probe with { Role = primary }, AwaitsLateResponses = false };
        return new PreferredReplicaProbe(probe, CreateWithManager(backend, second, target), check);
    }

    private IProbe CreateWithManager(string backend, CheckSettings check, ProbeTarget target) => check.Probe.Role?.Manager switch
    {
        SentinelSettings sentinel => new SentinelProbe(Create(backend, check, target), check, sentinel, target, _time),
        PatroniSettings patroni => new PatroniProbe(
            patroni.LogsIn ? Create(backend, check, target) : null, RoleCheckOf(backend, check, target)!, check, patroni, target, _time)
        {
            ObserveCandidate = result => _promotions.Observe(backend, $"{target.Lookup}:{patroni.Port}", result),
        },
        _ => Create(backend, check, target),
    };

    private IProbe Create(string backend, CheckSettings check, ProbeTarget target) => check.Probe switch
    {
        HttpProbeSettings { DetectsTls: true, Tls: null } http => new TlsDetectingProbe(check, http, target, _time),
        HttpProbeSettings http => new HttpProbe(check, http, target, _time),
        PageProbeSettings { MonitorUrl: not null } page =>
            new MonitorProbe(check, page, target, _folders, _time) { ExpandQuery = ExpandQuery },
        PageProbeSettings page => new PageProbe(check, page, target, _time),
        GrpcProbeSettings grpc => new GrpcProbe(check, grpc, target, _time),
        TlsProbeSettings { IsHelloOnly: true } => new TlsHelloProbe(check, target, _time),
        TlsProbeSettings tls => new TlsProbe(check, tls, target, _time),
        MailProbeSettings { Protocol: MailProtocol.Pop3 } mail => new Pop3Probe(check, mail, target, _time),
        MailProbeSettings { Protocol: MailProtocol.Imap } mail => new ImapProbe(check, mail, target, _time),
        MailProbeSettings mail => new SmtpProbe(check, mail, target, _time),
        RedisProbeSettings redis => new RedisProbe(check, redis, target, RoleCheckOf(backend, check, target), _time),
        PostgresqlProbeSettings postgresql => new PostgresqlProbe(check, postgresql, target, RoleCheckOf(backend, check, target), _time),
        MysqlProbeSettings mysql => new MysqlProbe(check, mysql, target, RoleCheckOf(backend, check, target), _time),
        LdapProbeSettings ldap => new LdapProbe(check, ldap, target, _time),
        DnsProbeSettings dns => new DnsProbe(check, dns, target, _time),
        IcmpProbeSettings => new IcmpProbe(check, target, _time),
        UdpProbeSettings => new UdpProbe(check, target, _udpHosts, _time),
        ScriptProbeSettings script => new ScriptProbe(check, script, target, _time),
        TcpProbeSettings => new TcpProbe(check, target, _time),
        _ => throw new ArgumentException($"no probe for {check.Probe.GetType().Name}", nameof(check)),
    };

    public IProbe CreateAgent(CheckSettings check, AgentSettings agent, ServerSettings server) =>
        new AgentProbe(check, agent, TargetOf(server), _time);

    public bool LacksLinkTo(ServerSettings server) =>
        !server.IsUnixSocket && _names.Find(server.Lookup).Address is { } address && _links.IsDownTowards(address);

    public bool ListensOnlyOnLoopback(ServerSettings server)
    {
        try
        {
            return IPAddress.TryParse(server.Host, out var address)
                && TcpListeners.ListAddresses(server.Port) is [_, ..] listeners && listeners.TrueForAll(IPAddress.IsLoopback)
                && LocalAddresses.ReadAll().Contains(WireAddress.From(address));
        }
        catch (LinuxException)
        {
            return false;
        }
    }

    private RoleCheck? RoleCheckOf(string backend, CheckSettings check, ProbeTarget target) => check.Probe.Role is null
        ? null
        : new RoleCheck(backend, $"{target.SocketPath ?? target.Lookup}:{target.Port}", check, _positions, _time)
        {
            Groups = _groups,
            Paths = _paths,
        };

    private ProbeTarget TargetOf(ServerSettings server) => new(server.HostName, server.Port, server.SendProxy, _names)
    {
        Lookup = server.Lookup,
        Certificates = certificates,
        SocketPath = server.IsUnixSocket ? server.Host : null,
    };
}
