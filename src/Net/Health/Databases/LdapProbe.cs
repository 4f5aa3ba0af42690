using System.Formats.Asn1;
using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Databases;

/// <summary>LDAP version 3: StartTLS if configured, a simple bind, unbind (RFC 4511 sections 4.2, 4.3 and 4.14).</summary>
internal sealed class LdapProbe(CheckSettings check, LdapProbeSettings ldap, ProbeTarget server, TimeProvider time)
    : Probe(check, server, time)
{
    private const int Version = 3;
    private const int Success = 0;
    private const int MaxLengthBytes = 4;      // Active Directory always uses four

    private const byte Sequence = 0x30;

    // See ResultCodeName.
    private static readonly int[] AccountErrors = [8, 13, 48, 49];

    private static readonly Asn1Tag BindRequest = OperationTag(0);
    private static readonly Asn1Tag BindResponse = OperationTag(1);
    private static readonly Asn1Tag UnbindRequest = new(TagClass.Application, 2);
    private static readonly Asn1Tag ExtendedRequest = OperationTag(23);
    private static readonly Asn1Tag ExtendedResponse = OperationTag(24);
    private static readonly Asn1Tag SimplePassword = new(TagClass.ContextSpecific, 0);
    private static readonly Asn1Tag RequestName = new(TagClass.ContextSpecific, 0);

    private readonly TlsClient? _tls = ldap.Tls is null ? null : new TlsClient(ldap.Tls, check, server, time);

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (ldap.Use == TlsUse.Implicit)
            await connection.StartTlsAsync(_tls!, cancel).ConfigureAwait(false);
        var reader = new ReplyReader(connection);
        var unbindMessage = ldap.Use == TlsUse.StartTls ? 3 : 2;
        connection.QuitMessage = BuildMessage(unbindMessage, writer => writer.WriteNull(UnbindRequest));
        var message = 1;
        if (ldap.Use == TlsUse.StartTls)
        {
            await connection.SendAsync(BuildStartTlsRequest(message), cancel).ConfigureAwait(false);
            ValidateResponse(await ReadMessageAsync(reader, cancel).ConfigureAwait(false), message++, ExtendedResponse);
            if (reader.HasBufferedData)
                throw ProbeFailure.Malformed("unexpected data before the TLS handshake");
            await connection.StartTlsAsync(_tls!, cancel).ConfigureAwait(false);
        }

        await connection.SendAsync(BuildBindRequest(message), cancel).ConfigureAwait(false);
        ValidateResponse(await ReadMessageAsync(reader, cancel).ConfigureAwait(false), message, BindResponse);
        return (ProbeCode.L7OK, ldap.User.Length == 0 ? "bound anonymously" : "bound");
    }

    /// <summary>Reads the raw bytes of one complete LDAPMessage.</summary>
    private static async Task<byte[]> ReadMessageAsync(ReplyReader reader, CancellationToken cancel)
    {
        var head = await reader.ReadExactlyAsync(2, cancel).ConfigureAwait(false);
        var lengthBytes = head[1] < 0x80 ? 0 : head[1] & 0x7f;
        // Zero length bytes mean the indefinite form, which LDAP does not allow (RFC 4511 section 5.1).
        if (head[0] != Sequence || head[1] == 0x80 || lengthBytes > MaxLengthBytes)
            throw ProbeFailure.Malformed($"not an LDAP message: {ProbeText.ToPrintable(head)}");
        var longLength = await reader.ReadExactlyAsync(lengthBytes, cancel).ConfigureAwait(false);
        var length = lengthBytes == 0 ? head[1] : longLength.Aggregate(0L, (sum, each) => (sum << 8) | each);
        if (length > LimitedStream.MaxBytes)
            throw ProbeFailure.Malformed($"the LDAP message is too long: {length} bytes");
        return [.. head, .. longLength, .. await reader.ReadExactlyAsync((int)length, cancel).ConfigureAwait(false)];
    }

    private static void ValidateResponse(byte[] element, int message, Asn1Tag tag)
    {
        try
        {
            var body = new AsnReader(element, AsnEncodingRules.BER).ReadSequence();
            var isResponse = body.TryReadInt32(out var responseId) && responseId == message && body.PeekTag().HasSameClassAndValue(tag);
            // For example a notice of disconnection, which has message ID 0 (RFC 4511 section 4.4.1).
            if (!isResponse)
                throw ProbeFailure.Malformed("the LDAP response does not match the request");
            var result = body.ReadSequence(tag);
            var code = (int)result.ReadEnumeratedBytes().Span[0];
            _ = result.ReadOctetString();
            var diagnostic = ProbeText.ToPrintable(result.ReadOctetString());
            if (code != Success)
            {
                throw ProbeFailure.Refused(
                    $"result {code}{ResultCodeName(code)}{(diagnostic.Length == 0 ? "" : ": " + diagnostic)}",
                    AccountErrors.Contains(code) ? RefusalKind.Account : null);
            }
        }
        catch (AsnContentException)
        {
            throw ProbeFailure.Malformed("not an LDAP response: invalid BER");
        }
    }

    private byte[] BuildBindRequest(int message) => BuildMessage(message, writer =>
    {
        using (writer.PushSequence(BindRequest))
        {
            writer.WriteInteger(Version);
            writer.WriteOctetString(Encoding.UTF8.GetBytes(ldap.User));
            writer.WriteOctetString(Encoding.UTF8.GetBytes(ldap.Password), SimplePassword);
        }
    });

    private static byte[] BuildStartTlsRequest(int message) => BuildMessage(message, writer =>
    {
        using (writer.PushSequence(ExtendedRequest))
            writer.WriteOctetString("1.3.6.1.4.1.1466.20037"u8, RequestName);
    });

    private static byte[] BuildMessage(int number, Action<AsnWriter> write)
    {
        // DER is a subset of BER and always uses the definite lengths that LDAP requires.
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(number);
            write(writer);
        }

        return writer.Encode();
    }

    private static Asn1Tag OperationTag(int number) => new(TagClass.Application, number, isConstructed: true);

    /// <summary>Names of the common result codes (RFC 4511 appendix A).</summary>
    private static string ResultCodeName(int code) => code switch
    {
        1 => " operationsError",
        2 => " protocolError",
        8 => " strongerAuthRequired",
        13 => " confidentialityRequired",
        48 => " inappropriateAuthentication",
        49 => " invalidCredentials",
        51 => " busy",
        52 => " unavailable",
        53 => " unwillingToPerform",
        _ => "",
    };
}
