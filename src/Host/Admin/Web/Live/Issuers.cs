using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>Hides from read-only users who has issued a command. Events carry the login and address within their text.</summary>
internal static partial class Issuers
{
    public static string Remove(string json) => Issuer().Replace(json, "");

    public static byte[] Remove(byte[] json) =>
        json.AsSpan().IndexOf(" by "u8) < 0 ? json : Encoding.UTF8.GetBytes(Remove(Encoding.UTF8.GetString(json)));

    // Up to the end of the JSON string, or of the issuer in "a change by NAME failed".
    [GeneratedRegex("""(?:, by |(?<=a change) by )(?:[^"\\]|\\.)*?(?="| failed and was rolled back)""")]
    private static partial Regex Issuer();
}
