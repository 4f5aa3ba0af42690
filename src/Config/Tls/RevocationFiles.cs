using System.Formats.Asn1;
using System.Security.Cryptography;
using HaActors.Net.Files;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tls;

namespace HaActors.Config.Tls;

/// <summary>Validates files of revocation lists, and reads their dates.</summary>
internal static class RevocationFiles
{
    // RFC 5280 section 4.2.1.1.
    private const string AuthorityKeyIdentifier = "2.5.29.35";

    private static readonly Asn1Tag Extensions = new(TagClass.ContextSpecific, 0, isConstructed: true);

    /// <param name="content">The bytes that were validated.</param>
    /// <param name="reason">Why the result is null.</param>
    public static RevocationFile? Load(string file, out byte[] content, out string reason)
    {
        content = [];
        try
        {
            content = InputFile.ReadBytes(file, InputFile.MaxBytes);
            var pem = "";
            new FileSnapshot(new() { [file] = content }).Replay(() => pem = ReadValid(file));
            var latest = Parse(pem).OrderByDescending(list => list.ThisUpdate).DistinctBy(list => list.Issuer);
            reason = "";
            return new RevocationFile(file, Convert.ToHexStringLower(SHA256.HashData(content)), [.. latest]);
        }
        catch (InputFileException error)
        {
            reason = error.Reason;
            return null;
        }
    }

    /// <summary>Whether the original of a revision's copy now has later lists of the same CAs.</summary>
    public static bool HasRenewal(RevocationFile copy, DateTime now) =>
        copy.Original is { } original && Load(original, out _, out _) is { } found
        && found.FindDefect(copy, now) is null && copy.Lists.Except(found.Lists).Any();

    /// <summary>Whether the original of a revision's copy has an earlier list of a CA, which may lack revocations.</summary>
    public static bool HasOutdatedOriginal(RevocationFile copy) =>
        copy.Original is { } original && Load(original, out _, out _) is { } found
        && found.Lists.Any(list => copy.Lists.Any(used => used.Issuer == list.Issuer && used.ThisUpdate > list.ThisUpdate));

    private static string ReadValid(string file) => TlsValidation.CheckRevocationLists(file) is { } reason
        ? throw new InputFileException(file, reason)
        : PemText.Read(file, InputFile.MaxBytes);

    private static List<RevocationList> Parse(ReadOnlySpan<char> text)
    {
        var lists = new List<RevocationList>();
        for (; PemEncoding.TryFind(text, out var pem); text = text[pem.Location.End..])
        {
            if (text[pem.Label] is "X509 CRL")
                lists.Add(ParseList(Convert.FromBase64String(text[pem.Base64Data].ToString())));
        }

        return lists;
    }

    // TBSCertList (RFC 5280 section 5.1): version, signature, issuer, thisUpdate, nextUpdate, entries and extensions.
    private static RevocationList ParseList(byte[] list)
    {
        try
        {
            var fields = new AsnReader(list, AsnEncodingRules.BER).ReadSequence().ReadSequence();
            if (fields.PeekTag() == Asn1Tag.Integer)
                fields.ReadEncodedValue();
            fields.ReadSequence();
            var name = Convert.ToHexString(fields.ReadEncodedValue().Span);
            var thisUpdate = ReadTime(fields) ?? DateTime.MinValue;
            var nextUpdate = ReadTime(fields) ?? DateTime.MaxValue;
            return new RevocationList($"{name} {ReadKeyIdentifier(fields)}", thisUpdate, nextUpdate);
        }
        catch (AsnContentException)
        {
            // OpenSSL has accepted the list, so it is used without known dates.
            return new RevocationList("", DateTime.MinValue, DateTime.MaxValue);
        }
    }

    private static DateTime? ReadTime(AsnReader fields)
    {
        if (fields.HasData && fields.PeekTag() == Asn1Tag.UtcTime)
            return fields.ReadUtcTime().UtcDateTime;
        return fields.HasData && fields.PeekTag() == Asn1Tag.GeneralizedTime ? fields.ReadGeneralizedTime().UtcDateTime : null;
    }

    private static string ReadKeyIdentifier(AsnReader fields)
    {
        while (fields.HasData && fields.PeekTag() != Extensions)
            fields.ReadEncodedValue();
        var extensions = fields.HasData ? fields.ReadSequence(Extensions).ReadSequence() : fields;
        while (extensions.HasData)
        {
            var extension = extensions.ReadSequence();
            if (extension.ReadObjectIdentifier() == AuthorityKeyIdentifier)
                return Convert.ToHexString(extension.ReadEncodedValue().Span);
        }

        return "";
    }
}
