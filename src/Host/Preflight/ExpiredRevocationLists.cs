using System.Formats.Asn1;
using System.Globalization;
using System.Security.Cryptography;
using HaActors.Net.Files;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>Finds revocation lists that have expired. OpenSSL then rejects every certificate of their CA.</summary>
internal static class ExpiredRevocationLists
{
    /// <param name="now">UTC.</param>
    public static IEnumerable<string> FindWarnings(NodeConfiguration settings, DateTime now) =>
        from use in Files(settings).Distinct()
        where use.File is not null
        let expiry = ReadNextUpdateTimes(use.File!).DefaultIfEmpty(DateTime.MaxValue).Min()
        where expiry < now
        select $"{use.Key}: a revocation list in {use.File} expired on {expiry.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture)} "
            + "UTC, so all certificates of its CA are rejected. Renew the list and reload.";

    private static IEnumerable<(string Key, string? File)> Files(NodeConfiguration settings) =>
    [
        .. from frontend in settings.Frontends
           where frontend.Tls is not null
           from auth in frontend.Tls!.ClientAuthByName.Select(entry => entry.Auth).Append(frontend.Tls!.DefaultClientAuth)
           select ($"ha.frontends.{frontend.Name}.tls", auth.CrlFile),
        .. settings.Backends.Select(backend => ($"ha.backends.{backend.Name}.tls", backend.Tls?.CrlFile)),
    ];

    private static List<DateTime> ReadNextUpdateTimes(string file)
    {
        try
        {
            return [.. SplitCrls(PemText.Read(file, InputFile.MaxBytes)).Select(ParseNextUpdateTime)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or AsnContentException)
        {
            // No warning is needed here, because the configuration reader already reports files that cannot be used.
            return [];
        }
    }

    private static List<byte[]> SplitCrls(ReadOnlySpan<char> text)
    {
        var lists = new List<byte[]>();
        for (; PemEncoding.TryFind(text, out var pem); text = text[pem.Location.End..])
        {
            if (text[pem.Label] is "X509 CRL")
                lists.Add(Convert.FromBase64String(text[pem.Base64Data].ToString()));
        }

        return lists;
    }

    // RFC 5280 section 5.1: the only times at the top level of TBSCertList are thisUpdate and the optional nextUpdate.
    private static DateTime ParseNextUpdateTime(byte[] list)
    {
        var fields = new AsnReader(list, AsnEncodingRules.BER).ReadSequence().ReadSequence();
        var times = new List<DateTimeOffset>();
        while (fields.HasData)
        {
            if (fields.PeekTag() == Asn1Tag.UtcTime)
                times.Add(fields.ReadUtcTime());
            else if (fields.PeekTag() == Asn1Tag.GeneralizedTime)
                times.Add(fields.ReadGeneralizedTime());
            else
                fields.ReadEncodedValue();
        }

        return times is [_, var next] ? next.UtcDateTime : DateTime.MaxValue;
    }
}
