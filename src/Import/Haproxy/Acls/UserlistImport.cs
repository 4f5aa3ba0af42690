using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>A user from a userlist.</summary>
/// <param name="Password">Null if only the hash is known.</param>
internal sealed record ImportedUser(string Name, string? Password, string Hash, ImmutableArray<string> Groups);

/// <summary>Reads a <c>userlist</c> (configuration manual, section 3.4).</summary>
internal static class UserlistImport
{
    public static ImmutableArray<ImportedUser> Read(HaproxySection list, ImportWarnings warnings)
    {
        var groups = ListFirstOfEachName(list, "group", warnings)
            .Select(line => (Name: line[1], Users: ReadOptionValue(line, "users").Split(',')))
            .ToArray();
        return
        [
            .. ListFirstOfEachName(list, "user", warnings).Select(line => new ImportedUser(
                line[1],
                ReadOptionValue(line, "insecure-password") is { Length: > 0 } password ? password : null,
                ReadOptionValue(line, "password"),
                [
                    .. ReadOptionValue(line, "groups").Split(',', StringSplitOptions.RemoveEmptyEntries),
                    .. groups.Where(group => group.Users.Contains(line[1])).Select(group => group.Name),
                ])),
        ];
    }

    private static List<Statement> ListFirstOfEachName(HaproxySection list, string keyword, ImportWarnings warnings)
    {
        var lines = list.LinesOf(keyword).ToLookup(line => line[1]);
        foreach (var repeated in lines.SelectMany(each => each.Skip(1)))
            warnings.AddCosmetic(repeated.Consume(), $"{keyword} {repeated[1]}", "not imported: HAProxy too uses only the first line.");
        return [.. lines.Select(each => each.First())];
    }

    private static string ReadOptionValue(Statement line, string word) => line.Consume(2).ConsumeOption(word, 2) ?? "";
}
