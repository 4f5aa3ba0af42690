using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace HaActors.Host.Revisions;

/// <summary>
/// Tells the draft of <c>haactors edit</c> from a deployed file. A switch cannot, because the command and the running node differ in
/// their releases between the installation of a package and the upgrade.
/// </summary>
internal static partial class EditDraft
{
    public const string Comment = "edit";

    public static string CreateName() => $"edit-{RandomNumberGenerator.GetHexString(8, lowercase: true)}.conf";

    public static bool Matches(string file, string comment) => comment == Comment && Name().IsMatch(Path.GetFileName(file));

    [GeneratedRegex(@"^edit-[0-9a-f]{8}\.conf$")]
    private static partial Regex Name();
}
