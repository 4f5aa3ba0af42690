using System.Security.Cryptography;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Probes;

/// <summary>
/// Sends an SSL 3.0 ClientHello, and accepts a handshake record or an alert, as HAProxy's ssl-hello-chk does. A server therefore passes
/// even if it requires SNI or a client certificate.
/// </summary>
internal sealed class TlsHelloProbe(CheckSettings check, ProbeTarget server, TimeProvider time) : Probe(check, server, time)
{
    // RFC 6101 sections 5.2.1 and 5.6.
    private const byte Alert = 21, Handshake = 22, ClientHello = 1;
    private const int RecordHeaderLength = 5, RandomLength = 32;

    private static readonly byte[] Hello = CreateHello();

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        connection.Progress.Layer = ProbeLayer.Tls;
        await connection.SendAsync(Hello, cancel).ConfigureAwait(false);
        var header = new byte[RecordHeaderLength];
        var length = await connection.Stream.ReadAtLeastAsync(header, header.Length, throwOnEndOfStream: false, cancel)
            .ConfigureAwait(false);
        if (length < header.Length)
            return (ProbeCode.L6RSP, "closed without a reply to the ClientHello");
        return header[0] is Alert or Handshake ? (ProbeCode.L6OK, "TLS reply") : (ProbeCode.L6RSP, "the reply is not TLS");
    }

    private static byte[] CreateHello()
    {
        byte[] version = [3, 0], noSession = [0], noCompression = [1, 0];
        // The cipher suites of RFC 2246 appendix A.5 and of RFC 3268.
        byte[] suites = [.. Enumerable.Range(0x01, 27).Concat(Enumerable.Range(0x2f, 12)).SelectMany(id => new byte[] { 0, (byte)id })];
        var random = RandomNumberGenerator.GetBytes(RandomLength);
        byte[] body = [.. version, .. random, .. noSession, 0, (byte)suites.Length, .. suites, .. noCompression];
        byte[] message = [ClientHello, 0, 0, (byte)body.Length, .. body];
        return [Handshake, .. version, 0, (byte)message.Length, .. message];
    }
}
