using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Native;
using HaActors.Net.Native.Quic;
using HaActors.Net.Native.Tls;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Tls;

/// <summary>
/// An OpenSSL context with the certificates for a server name. Creating one takes about a millisecond, so a reload or renewal passes the
/// unchanged ones to the next <see cref="TlsTerminator"/>.
/// </summary>
internal sealed class CertificateContext : IHandshakeHandler
{
    private readonly TicketKeyRing _ticketKeys;
    private readonly LiveCertificates _live;
    private readonly byte[] _protocols;
    private GCHandle _self;

    /// <param name="frontend">The frontend's name, for error messages.</param>
    /// <param name="handler">An instance with the same settings that handles the callbacks, so that this one may be freed early.</param>
    /// <exception cref="ListenException">A certificate or an algorithm cannot be used.</exception>
    public CertificateContext(
        string frontend, ImmutableArray<TlsCertificate> certificates, TlsBindSettings settings, TicketKeyRing keys, LiveCertificates live,
        CertificateContext? handler = null)
    {
        _ticketKeys = keys;
        _live = live;
        _protocols = [.. settings.Protocols.SelectMany(protocol => Encoding.ASCII.GetBytes(protocol).Prepend((byte)protocol.Length))];
        _self = GCHandle.Alloc(this, GCHandleType.Weak);
        Handle = OpenSsl.NewContext(server: true);
        HandshakeCallbacks.Install(Handle, GCHandle.ToIntPtr((handler ?? this)._self));
        if (settings.ServesQuic)
            QuicTls.Install(Handle);
        OpenSsl.SetOptions(Handle, OpenSsl.NoRenegotiation | OpenSsl.TolerateTruncation);
        if (!settings.PrefersClientCiphers)
            OpenSsl.SetOptions(Handle, OpenSsl.ServerPreference);
        OpenSsl.SetMinimumVersion(Handle, (int)settings.Minimum);
        OpenSsl.DisableSessionCache(Handle);
        // Enable DHE only if the operator has configured a cipher list. DHE is slow, and OpenSSL's default list would offer it to every
        // client.
        if (settings.Algorithms.Ciphers.Length > 0)
            OpenSsl.UseAutomaticDhParameters(Handle);
        if (OpenSsl.UseAlgorithms(Handle, settings.Algorithms) is { } unsupported)
            throw new ListenException($"ha.frontends.{frontend}.tls: ciphers, ciphersuites or groups: {unsupported}", Errno.Invalid);
        foreach (var certificate in certificates)
        {
            if (OpenSsl.UseCertificate(Handle, certificate) is { } reason)
                throw new ListenException($"ha.frontends.{frontend}.tls: {certificate.ChainFile}: {reason}", Errno.Invalid);
        }
    }

    // Runs when no terminator refers to the context any longer, which is after the last of their sessions has ended.
    ~CertificateContext()
    {
        if (Handle != 0)
            OpenSsl.FreeContext(Handle);
        if (_self.IsAllocated)
            _self.Free();
    }

    public nint Handle { get; }

    /// <summary>Whether both settings create the same context from the same certificates. Covers all that the constructor reads.</summary>
    public static bool AreCompatible(TlsBindSettings first, TlsBindSettings second) =>
        first.Protocols.SequenceEqual(second.Protocols)
        && first.PrefersClientCiphers == second.PrefersClientCiphers
        && first.ServesQuic == second.ServesQuic
        && first.Minimum == second.Minimum
        && first.Algorithms == second.Algorithms;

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

    ReadOnlySpan<byte> IHandshakeHandler.GetProtocols(ReadOnlySpan<byte> offered)
    {
        if (QuicTls.IsRunning)
            return QuicTls.Protocols;
        var isChallenge = _live.Challenges is not null && ChallengeResponses.Protocols.SequenceEqual(offered);
        return isChallenge ? ChallengeResponses.Protocols : _protocols;
    }
}
