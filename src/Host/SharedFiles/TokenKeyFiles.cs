using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Host.Revisions;
using HaActors.Proxy.Jwt;

namespace HaActors.Host.SharedFiles;

/// <summary>Finds and compares the files with the keys or the secret of a <c>jwt</c>.</summary>
internal static class TokenKeyFiles
{
    /// <summary>Returns their original paths.</summary>
    public static HashSet<string> List(ConfigBundle bundle) =>
    [
        .. from value in WrittenValue.FromTree(bundle.ToOverlay("", _ => "").Written)
           from name in bundle.References.GetValueOrDefault(value.Path)?.Names ?? []
           where value.Path.Split('.') is [.., "jwt", "keys" or "secret-file"] || IsOptionOfRule(value.Value, name.Key)
           select name.Value,
    ];

    /// <summary>True if the earlier content verifies tokens that the current one refuses.</summary>
    public static bool HasRemovedKey(byte[] earlier, byte[] current) => ListKeys(earlier).Except(ListKeys(current)).Any();

    private static bool IsOptionOfRule(string rule, string name) =>
        Regex.IsMatch(rule, $@"^\s*jwt\s(.*\s)?(keys|secret-file)\s+[""']?{ConfigBundle.BuildFileNamePattern([name])}");

    private static List<string> ListKeys(byte[] content)
    {
        try
        {
            return [.. KeySetParser.ParseFile(content).Select(key => key.Material)];
        }
        catch (FormatException)
        {
            // It is a secret.
            return [Convert.ToBase64String(content)];
        }
    }
}
