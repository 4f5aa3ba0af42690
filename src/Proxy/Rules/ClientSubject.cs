using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Native.Tls;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Rules;

/// <summary>Reads the subject of a client's certificate as HAProxy's <c>ssl_c_s_dn</c> does, without allocating.</summary>
public static partial class ClientSubject
{
    // HAProxy's limit, in ssl_utils.c.
    private const int MaxOidLength = 128;

    // OpenSSL's short names. Another spelling would never match, and so disable a deny rule.
    private const string Attributes = "CN|O|OU|C|ST|L|DC|UID|emailAddress|serialNumber|SN|GN|title|initials|name|pseudonym|role|street"
        + "|postalCode|description|dnQualifier|businessCategory|organizationIdentifier|unstructuredName";

    /// <param name="selector">Empty for the whole subject, otherwise <c>ATTRIBUTE[,POSITION]</c>.</param>
    public static bool IsValid(string selector) => SelectorPattern().IsMatch(selector);

    /// <exception cref="FormatException">The selector is invalid.</exception>
    public static string Validate(string selector) => IsValid(selector)
        ? selector
        : throw new FormatException($"{selector}: must be an attribute with an optional position, such as CN, OU,2 or OU,-1. "
            + $"The attributes are {Attributes.Replace("|", ", ")} and private OIDs");

    /// <summary>Writes the bytes of the certificate, which may include line breaks.</summary>
    /// <returns>False if the client has no certificate, or the subject lacks the attribute.</returns>
    internal static bool TryWrite(scoped ref HeadWriter writer, IRuleClient client, scoped ReadOnlySpan<byte> selector)
    {
        var subject = new PeerSubject(client.Connection.Tls);
        if (!selector.IsEmpty)
            return TryWriteAttribute(ref writer, subject, selector);
        Span<byte> oid = stackalloc byte[MaxOidLength];
        for (var i = 0; i < subject.Count; i++)
        {
            writer.Add((byte)'/');
            writer.Add(subject.GetName(i, oid));
            writer.Add((byte)'=');
            writer.Add(subject.GetValue(i));
        }

        return subject.Count > 0;
    }

    private static bool TryWriteAttribute(scoped ref HeadWriter writer, scoped PeerSubject subject, scoped ReadOnlySpan<byte> selector)
    {
        var comma = selector.IndexOf((byte)',');
        var name = comma < 0 ? selector : selector[..comma];
        var position = comma < 0 ? 1 : int.Parse(selector[(comma + 1)..], CultureInfo.InvariantCulture);
        var left = Math.Abs(position);
        Span<byte> oid = stackalloc byte[MaxOidLength];
        for (var i = 0; i < subject.Count; i++)
        {
            var index = position < 0 ? subject.Count - 1 - i : i;
            if (!Ascii.EqualsIgnoreCase(subject.GetName(index, oid), name) || --left > 0)
                continue;
            writer.Add(subject.GetValue(index));
            return true;
        }

        return false;
    }

    [GeneratedRegex($@"^(({Attributes}|1\.3\.6\.1\.4\.1(\.[0-9]+)+)(,-?[1-9][0-9]?)?)?\z", RegexOptions.IgnoreCase)]
    private static partial Regex SelectorPattern();
}
