using System.Collections.Immutable;
using System.Runtime.InteropServices;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Native.Tls;
using HaActors.Net.Traffic;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Tls;

/// <summary>
/// A frontend's certificates, ready for handshakes. Shared by all loops. It lives as long as a frontend or session references it, so
/// certificates can be replaced while sessions are open.
/// </summary>
internal sealed class TlsTerminator : ITlsContext, IClientHelloHandler
{
    private const int InternalError = HandshakeCallbacks.InternalError;
    private const int UnrecognizedName = 112;       // an alert, RFC 8446 section 6

    // With more certificates, one from the CA is loaded by its first handshake. That takes 2 ms, about as long as an RSA handshake.
    private const int MaxPreloaded = 64;

    // Every handshake starts with this context, which also serves unknown names. It calls this object, so it is never passed on.
    private readonly CertificateContext _first;

    // The other contexts, by the content of their certificates.
    private readonly Dictionary<string, Lazy<CertificateContext>> _contexts = [];
    private readonly ServerNameMap<Lazy<CertificateContext>> _contextByName = new(wildcardsSpanLabels: false);
    private readonly ListedContexts _listed;

    // The client authentication policies. The first one applies to server names that have no policy of their own.
    private readonly ClientAuthPolicy[] _policies;
    private readonly ServerNameMap<int> _policyByName = new(wildcardsSpanLabels: true);
    private readonly string _frontend;
    private readonly TlsBindSettings _settings;
    private readonly TicketKeyRing _ticketKeys;
    private readonly LiveCertificates _live;
    private readonly ImmutableArray<TlsCertificate> _certificates;
    private GCHandle _self;

    /// <param name="frontend">The frontend's name, for error messages.</param>
    /// <param name="previous">The frontend's current instance, whose unchanged certificates need not be loaded again.</param>
    /// <exception cref="ListenException">A file cannot be used.</exception>
    public TlsTerminator(
        string frontend, TlsBindSettings settings, TicketKeyRing ticketKeys, LiveCertificates live, TlsTerminator? previous = null)
        : this(frontend, settings, ticketKeys, live, previous, policies: null)
    {
    }

    private TlsTerminator(
        string frontend, TlsBindSettings settings, TicketKeyRing ticketKeys, LiveCertificates live, TlsTerminator? previous,
        ClientAuthPolicy[]? policies)
    {
        _frontend = frontend;
        _settings = settings;
        _ticketKeys = ticketKeys;
        _live = live;
        _certificates = [.. settings.Certificates.Select(live.Resolve)];
        _self = GCHandle.Alloc(this, GCHandleType.Weak);

        var auths = settings.ClientAuthByName.Select(entry => entry.Auth).Prepend(settings.DefaultClientAuth).Distinct().ToList();
        _policies = policies ?? [.. auths.Select(auth => new ClientAuthPolicy(frontend, auth))];
        foreach (var entry in settings.ClientAuthByName)
        {
            foreach (var name in entry.Names)
                _policyByName.Add(name, auths.IndexOf(entry.Auth));
        }

        var selection = new CertificateSelection(_certificates, settings.OwnCertificates);
        var compatible = previous is not null && CertificateContext.AreCompatible(previous._settings, settings) ? previous : null;
        var reusable = compatible?._contexts ?? [];
        _listed = compatible?._listed ?? new ListedContexts(frontend, settings, ticketKeys, live);
        var firstKey = KeyOf(selection.Default);
        _first = new CertificateContext(frontend, selection.Default, settings, ticketKeys, live);
        HandshakeCallbacks.InstallFirst(_first.Handle, GCHandle.ToIntPtr(_self), settings.UsesTickets);
        foreach (var (name, certificates) in selection.ByName)
            _contextByName.Add(name, ContextOf(certificates));
        // Unused certificates are loaded too, so that a broken file is reported now and not when it comes into use.
        foreach (var certificate in selection.Unused)
            ContextOf([certificate]);

        Lazy<CertificateContext> ContextOf(ImmutableArray<TlsCertificate> certificates)
        {
            var key = KeyOf(certificates);
            if (key == firstKey)
                return new(_first);
            if (_contexts.TryGetValue(key, out var known))
                return known;
            // A certificate without its content is read from its files, which may have changed.
            if (certificates.Any(certificate => certificate.Pem is null) || !reusable.TryGetValue(key, out var context))
                context = Load(frontend, certificates, settings, ticketKeys, live);
            return _contexts[key] = context;
        }
    }

    ~TlsTerminator()
    {
        if (_self.IsAllocated)
            _self.Free();
    }

    /// <summary>Whether client authentication depends on the server name.</summary>
    public bool AuthenticatesByName => _policies.Length > 1;

    public bool IsServer => true;

    public nint Start(int fd) => OpenSsl.Accept(_first.Handle, fd);

    /// <summary>Whether one of the certificates has been renewed since this object was created.</summary>
    public bool IsOutdated() => !_settings.Certificates.Select(each => _live.Resolve(each).Fingerprint)
        .SequenceEqual(_certificates.Select(each => each.Fingerprint));

    /// <summary>Returns an instance with the renewed certificates. CAs and revocation lists are not read again.</summary>
    public TlsTerminator Renew() => new(_frontend, _settings, _ticketKeys, _live, this, _policies);

    /// <summary>The context for a server name; null if no certificate has the name.</summary>
    public CertificateContext? FindContext(ReadOnlySpan<byte> serverName) =>
        !serverName.IsEmpty && _contextByName.TryFind(serverName, out var context) ? context.Value : _listed.Find(serverName);

    /// <param name="serverName">Empty if there is none.</param>
    public ClientAuthPolicy PolicyFor(ReadOnlySpan<byte> serverName) => _policies[PolicyIndex(serverName)];

    /// <summary>The policy of a connection that this object accepted; null before its ClientHello.</summary>
    public ClientAuthPolicy? PolicyOf(nint connection) =>
        OpenSsl.GetConnectionData(connection) is > 0 and var number ? _policies[number - 1] : null;

    /// <summary>True if a connection that another instance has accepted is known to pass a handshake with this one too.</summary>
    /// <param name="established">The policy that the connection has last passed.</param>
    public bool Admits(Connection client, ClientAuthPolicy established) =>
        client.TlsContext is TlsTerminator { _settings: var former }
        && (_settings.Minimum <= former.Minimum || client.TlsProtocol.SequenceEqual("TLSv1.3"u8))
        && _settings.Algorithms == former.Algorithms
        && former.Protocols.All(_settings.Protocols.Contains)
        && (!_settings.StrictSni || _contextByName.TryFind(client.TlsServerName, out _) || _listed.Contains(client.TlsServerName))
        && PolicyFor(client.TlsServerName).Admits(client.Tls, established);

    // Static, so that a context that is passed on does not keep this object alive.
    private static Lazy<CertificateContext> Load(
        string frontend, ImmutableArray<TlsCertificate> certificates, TlsBindSettings settings, TicketKeyRing keys, LiveCertificates live)
    {
        if (settings.Certificates.Length <= MaxPreloaded || certificates.Any(certificate => certificate.IsFromFiles))
            return new(new CertificateContext(frontend, certificates, settings, keys, live));
        var options = settings with { Certificates = [], OwnCertificates = [] };
        return new(() => new CertificateContext(frontend, certificates, options, keys, live), LazyThreadSafetyMode.PublicationOnly);
    }

    private static string KeyOf(ImmutableArray<TlsCertificate> certificates) => string.Join(
        '\0', certificates.Select(each => each.Pem is null ? $"{each.ChainFile}\0{each.KeyFile}" : each.Fingerprint));

    private int PolicyIndex(ReadOnlySpan<byte> serverName) =>
        AuthenticatesByName && _policyByName.TryFind(serverName, out var index) ? index : 0;

    int IClientHelloHandler.OnClientHello(nint connection)
    {
        // The second ClientHello after a HelloRetryRequest must not switch to another name's policy.
        if (OpenSsl.GetConnectionData(connection) != 0)
            return 0;
        var name = OpenSsl.ClientHelloName(connection);
        var context = FindContext(name);
        if (context is null && _settings.StrictSni && !_listed.Contains(name))
            return UnrecognizedName;
        if (context is not null && context != _first && !OpenSsl.TryUseContext(connection, context.Handle))
            return InternalError;
        // Nothing else refers to the context of a listed name whose certificate has just been replaced.
        GC.KeepAlive(context);
        // Answers an ACME TLS-ALPN-01 challenge. The name's client authentication still applies, so a challenge cannot bypass it.
        if (_live.Challenges is { } challenges && OpenSsl.ClientHelloProtocols(connection).SequenceEqual(ChallengeResponses.Protocols)
            && challenges.FindTls(name) is var (certificate, key) && !OpenSsl.TryReplaceCertificate(connection, certificate, key))
        {
            return InternalError;
        }

        var policy = PolicyIndex(name);
        return _policies[policy].TryApply(connection, name) && OpenSsl.TrySetConnectionData(connection, policy + 1) ? 0 : InternalError;
    }
}
