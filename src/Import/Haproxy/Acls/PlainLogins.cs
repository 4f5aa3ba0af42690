using System.Collections.Immutable;
using System.Text;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>
/// The patterns that test an Authorization header for plain-text logins. The scheme is case-insensitive and the credentials are not, so a
/// header must match both lists. A regular expression for each user would be costly for long user lists.
/// </summary>
/// <param name="logins">Entries of the form <c>NAME:PASSWORD</c>.</param>
internal sealed class PlainLogins(IEnumerable<string> logins)
{
    /// <summary>The header values without the scheme, to be compared case-sensitively.</summary>
    public ImmutableArray<string> Suffixes { get; } =
        [.. logins.Select(login => $" {Convert.ToBase64String(Encoding.UTF8.GetBytes(login))}")];

    /// <summary>The whole header values, to be compared case-insensitively.</summary>
    public ImmutableArray<string> Headers => [.. Suffixes.Select(suffix => $"Basic{suffix}")];
}
