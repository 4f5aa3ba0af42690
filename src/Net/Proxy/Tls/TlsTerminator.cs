using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Native;
using HaActors.Net.Native.Tls;
using HaActors.Net.Proxy.Core;

namespace HaActors.Net.Proxy.Tls;

/// <summary>
/// A frontend's certificates, ready for handshakes. Shared by all loops. It lives as long as a frontend or session references it, so
/// certificates can be replaced while sessions are open.
/// </summary>
internal sealed class TlsTerminator : ITlsContext, IHandshakeHandler
{
    private const int InternalError = HandshakeCallbacks.InternalError;
    private const int UnrecognizedName = 112;       // an alert, RFC 8446 section 6

    // One OpenSSL context for each set of certificates. Every handshake starts with the first, which also serves unknown names.
    private readonly List<nint> _contexts = [];
    private readonly ServerNameMap<nint> _contextByName = new(wildcardsSpanLabels: false);

    // The client authentication policies. The first one applies to server names that have no policy of their own.
    private readonly ClientAuthPolicy[] _policies;
    private readonly ServerNameMap<int> _policyByName = new(wildcardsSpanLabels: true);
    private readonly TicketKeyRing _ticketKeys;
    private readonly LiveCertificates _live;
    private readonly ImmutableArray<TlsCertificate> _certificates;
    private readonly byte[] _protocols;
    private readonly bool _isStrict;
    private GCHandle _self;

    /// <param name="frontend">The frontend's name, for error messages.</param>
    /// <param name="previous">
    /// An earlier instance with the same settings. Its CAs and revocation lists are reused instead of being read again.
    /// </param>
    /// <exception cref="ListenException">A file cannot be used.</exception>
    public TlsTerminator(
        string frontend, TlsBindSettings settings, TicketKeyRing ticketKeys, LiveCertificates live, TlsTerminator? previous = null)
    {
        (_live, _certificates) = (live, [.. settings.Certificates.Select(live.Resolve)]);
        _protocols = [.. settings.Protocols.SelectMany(protocol => Encoding.ASCII.GetBytes(protocol).Prepend((byte)protocol.Length))];
        (_ticketKeys, _isStrict) = (ticketKeys, settings.StrictSni);
        _self = GCHandle.Alloc(this, GCHandleType.Weak);

        var auths = settings.ClientAuthByName.Select(entry => entry.Auth).Prepend(settings.DefaultClientAuth).Distinct().ToList();
        _policies = previous?._policies ?? [.. auths.Select(auth => new ClientAuthPolicy(frontend, auth))];
        foreach (var entry in settings.ClientAuthByName)
        {
            foreach (var name in entry.Names)
                _policyByName.Add(name, auths.IndexOf(entry.Auth));
        }

        var selection = new CertificateSelection(_certificates);
        var bySet = new Dictionary<string, nint>();
        var first = ContextOf(selection.Default);
        foreach (var (name, certificates) in selection.ByName)
            _contextByName.Add(name, ContextOf(certificates));
        // Unused certificates are loaded too, so that a broken file is reported now and not when it comes into use.
        foreach (var certificate in selection.Unused)
            ContextOf([certificate]);
        HandshakeCallbacks.InstallFirst(first, GCHandle.ToIntPtr(_self), settings.UsesTickets);

        nint ContextOf(ImmutableArray<TlsCertificate> certificates)
        {
            var files = string.Join('\0', certificates.Select(certificate => $"{certificate.ChainFile}\0{certificate.KeyFile}"));
            return bySet.TryGetValue(files, out var known) ? known : bySet[files] = AddContext(frontend, certificates, settings);
        }
    }

    // Runs after the last session that used the contexts has ended, or if they were never used.
    ~TlsTerminator()
    {
        foreach (var context in _contexts)
            OpenSsl.FreeContext(context);
        if (_self.IsAllocated)
            _self.Free();
    }

    /// <summary>Whether client authentication depends on the server name.</summary>
    public bool AuthenticatesByName => _policies.Length > 1;

    public bool IsServer => true;

    public nint Start(int fd) => OpenSsl.Accept(_contexts[0], fd);

    /// <summary>Whether one of the certificates has been renewed since this object was created from the settings.</summary>
    public bool IsOutdated(TlsBindSettings settings) =>
        !settings.Certificates.Select(each => _live.Resolve(each).Fingerprint)
            .SequenceEqual(_certificates.Select(each => each.Fingerprint));

    /// <param name="serverName">Empty if there is none.</param>
    public ClientAuthPolicy PolicyFor(ReadOnlySpan<byte> serverName) => _policies[PolicyIndex(serverName)];

    /// <summary>The policy of a connection that this object accepted; null before its ClientHello.</summary>
    public ClientAuthPolicy? PolicyOf(nint connection) =>
        OpenSsl.GetConnectionData(connection) is > 0 and var number ? _policies[number - 1] : null;

    private int PolicyIndex(ReadOnlySpan<byte> serverName) =>
        AuthenticatesByName && _policyByName.TryFind(serverName, out var index) ? index : 0;

    private nint AddContext(string frontend, ImmutableArray<TlsCertificate> certificates, TlsBindSettings settings)
    {
        var context = OpenSsl.NewContext(server: true);
        _contexts.Add(context);
        HandshakeCallbacks.Install(context, GCHandle.ToIntPtr(_self));
        OpenSsl.SetOptions(context, OpenSsl.NoRenegotiation | OpenSsl.TolerateTruncation);
        if (!settings.PrefersClientCiphers)
            OpenSsl.SetOptions(context, OpenSsl.ServerPreference);
        OpenSsl.SetMinimumVersion(context, (int)settings.Minimum);
        OpenSsl.DisableSessionCache(context);
        // Enable DHE only if the operator has configured a cipher list. DHE is slow, and OpenSSL's default list would offer it to every
        // client.
        if (settings.Algorithms.Ciphers.Length > 0)
            OpenSsl.UseAutomaticDhParameters(context);
        if (OpenSsl.UseAlgorithms(context, settings.Algorithms) is { } unsupported)
            throw new ListenException($"ha.frontends.{frontend}.tls: ciphers, ciphersuites or groups: {unsupported}", Errno.Invalid);
        foreach (var certificate in certificates)
        {
            if (OpenSsl.UseCertificate(context, certificate) is { } reason)
                throw new ListenException($"ha.frontends.{frontend}.tls: {certificate.ChainFile}: {reason}", Errno.Invalid);
        }

        return context;
    }

    int IHandshakeHandler.OnClientHello(nint connection)
    {
        // The second ClientHello after a HelloRetryRequest must not switch to another name's policy.
        if (OpenSsl.GetConnectionData(connection) != 0)
            return 0;
        var name = OpenSsl.ClientHelloName(connection);
        var isKnown = _contextByName.TryFind(name, out var context) && !name.IsEmpty;
        if (!isKnown && _isStrict)
            return UnrecognizedName;
        if (isKnown && context != _contexts[0] && !OpenSsl.TryUseContext(connection, context))
            return InternalError;
        // Answers an ACME TLS-ALPN-01 challenge. The name's client authentication still applies, so a challenge cannot bypass it.
        if (_live.Challenges is { } challenges && OpenSsl.ClientHelloProtocols(connection).SequenceEqual(ChallengeResponses.Protocols)
            && challenges.FindTls(name) is var (certificate, key) && !OpenSsl.TryReplaceCertificate(connection, certificate, key))
        {
            return InternalError;
        }

        var policy = PolicyIndex(name);
        return _policies[policy].TryApply(connection, name) && OpenSsl.TrySetConnectionData(connection, policy + 1) ? 0 : InternalError;
    }

    int IHandshakeHandler.OnTicketKey(nint connection, Span<byte> name, Span<byte> iv, nint cipher, nint mac, bool encrypts)
    {
        const int failed = -1, noKey = 0, done = 1, renew = 2;
        var current = _ticketKeys.Current;
        if ((encrypts ? current : _ticketKeys.Find(name)) is not { } key)
            return noKey;
        if (!OpenSsl.TryUseTicketKey(cipher, mac, key.CipherKey, key.MacKey, iv, encrypts))
            return failed;
        if (encrypts)
            key.Name.CopyTo(name);
        // Renew the ticket if its key is old, and always with TLS 1.3, whose clients use a ticket only once (RFC 8446 appendix C.4).
        return !encrypts && (key != current || OpenSsl.GetTlsVersion(connection) == (int)TlsVersion.Tls13) ? renew : done;
    }

    ReadOnlySpan<byte> IHandshakeHandler.GetProtocols(ReadOnlySpan<byte> offered) =>
        _live.Challenges is not null && ChallengeResponses.Protocols.SequenceEqual(offered) ? ChallengeResponses.Protocols : _protocols;
}
