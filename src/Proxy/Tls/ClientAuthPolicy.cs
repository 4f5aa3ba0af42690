using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Native;
using HaActors.Net.Native.Tls;

namespace HaActors.Proxy.Tls;

/// <summary>One way to authenticate clients, with its CAs and revocation lists loaded. Shared by all loops.</summary>
internal sealed class ClientAuthPolicy
{
    // The OpenSSL context that holds the trusted CAs; 0 if clients are not asked for a certificate.
    private readonly nint _trust;

    // A hash that limits where a session ticket is valid (the TLS session ID context). It is the same on every node. A resumed session does
    // not verify the certificate again, so a ticket must be valid only with the same frontend, rule, CAs and revocation lists.
    private readonly byte[] _scope;

    /// <exception cref="ListenException">A file cannot be used.</exception>
    public ClientAuthPolicy(string frontend, ClientAuthSettings settings)
    {
        Settings = settings;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(frontend));
        if (settings.CaFile is { } caFile)
        {
            _trust = OpenSsl.NewContext(server: true);
            hash.AppendData(settings.IsRequired ? "\0required\0"u8 : "\0optional\0"u8);
            Load(frontend, hash, caFile, () => TrustFiles.LoadCas(_trust, caFile, sendCaNames: true));
            if (settings.CrlFile is { } crlFile)
                Load(frontend, hash, crlFile, () => TrustFiles.LoadRevocationLists(_trust, crlFile));
        }

        _scope = hash.GetHashAndReset();
    }

    ~ClientAuthPolicy()
    {
        if (_trust != 0)
            OpenSsl.FreeContext(_trust);
    }

    public ClientAuthSettings Settings { get; }

    /// <summary>True if a client without a certificate is refused.</summary>
    public bool IsRequired => _trust != 0 && Settings.IsRequired;

    /// <summary>
    /// True if a connection that was authenticated under another policy may access the host names that this policy protects.
    /// </summary>
    public bool IsSatisfiedBy(ClientAuthPolicy? established) => _trust == 0 || Settings == established?.Settings;

    /// <summary>True if a connection that was authenticated before a reload would pass a handshake under this policy.</summary>
    public bool Admits(nint connection, ClientAuthPolicy established)
    {
        if (_trust == 0 || _scope.AsSpan().SequenceEqual(established._scope))
            return true;
        // A client that was never asked may have a certificate to present.
        return PeerCertificate.Exists(connection)
            ? PeerCertificate.IsTrustedBy(connection, _trust)
            : !Settings.IsRequired && established._trust != 0;
    }

    /// <summary>
    /// Applies the policy to a handshake. The resulting TLS session can be resumed only with the same server name (RFC 6066 section 3).
    /// </summary>
    /// <returns>False if memory ran out.</returns>
    public bool TryApply(nint connection, ReadOnlySpan<byte> serverName)
    {
        Span<byte> scope = stackalloc byte[_scope.Length];
        _scope.CopyTo(scope);
        BinaryPrimitives.WriteUInt64LittleEndian(scope, StableHash.Compute(serverName));
        return OpenSsl.TrySetSessionScope(connection, scope)
            && (_trust == 0 || OpenSsl.RequestClientCertificate(connection, _trust, Settings.IsRequired));
    }

    private static void Load(string frontend, IncrementalHash hash, string file, Func<string?> load)
    {
        string? reason;
        try
        {
            // Hash the file before loading it. If the file is replaced between the two steps, the next reload computes a different hash and
            // so still invalidates the old session tickets.
            hash.AppendData(InputFile.ReadBytes(file, InputFile.MaxBytes));
            reason = load();
        }
        catch (InputFileException error)
        {
            reason = error.Reason;
        }

        if (reason is not null)
            throw new ListenException($"ha.frontends.{frontend}.tls: {file}: {reason}", Errno.Invalid);
    }
}
