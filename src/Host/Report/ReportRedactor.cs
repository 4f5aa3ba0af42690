using System.Text.RegularExpressions;
using HaActors.Config;

namespace HaActors.Host.Report;

/// <summary>
/// Removes secrets from the parts of a report. A report may be published, so it hides more than <c>config show</c>: the arguments of
/// programs, the paths and queries of URLs, and each secret of the configuration wherever a program or a server has repeated it.
/// </summary>
internal sealed partial class ReportRedactor
{
    /// <summary>A shorter secret is hidden only in the configuration, because its text would match ordinary words.</summary>
    private const int MinSecretLength = 6;

    private const int MaxSecretFileBytes = 64 * 1024;

    private readonly string[] _secrets;

    /// <param name="secretFiles">Files whose content is a secret, besides those that a key <c>token-file</c> names.</param>
    public ReportRedactor(IReadOnlyCollection<WrittenValue> written, IEnumerable<string> secretFiles)
    {
        var tokenFiles = written.Where(value => value.Path.EndsWith(".token-file", StringComparison.Ordinal)).Select(value => value.Value);
        var secrets = written.Zip(Secrets.Hide(written), (value, shown) => FindHiddenParts(value.Value, shown.Value))
            .SelectMany(parts => parts)
            .Concat(written.Where(IsHiddenWhole).Select(value => value.Value))
            .Concat(written.SelectMany(value => CredentialPattern().Matches(value.Value), (_, match) => match.Value))
            .Concat(secretFiles.Concat(tokenFiles).Select(ReadSecretFile));
        // The last word is the secret of values such as "Bearer TOKEN" and "USER:PASSWORD".
        _secrets =
        [
            .. secrets.SelectMany(secret => new[] { secret, secret.Split(' ', ':')[^1].Trim('"', '\'') })
                .Where(secret => secret.Length >= MinSecretLength).Distinct().OrderByDescending(secret => secret.Length),
        ];
    }

    public IReadOnlyCollection<WrittenValue> HideInConfig(IReadOnlyCollection<WrittenValue> written) =>
    [
        .. Secrets.Hide(written).Select(value =>
            value with { Value = IsHiddenWhole(value) ? Secrets.Hidden : HideValues(value.Value) }),
    ];

    /// <summary>Hides the secrets in free text. The rest of a line is hidden after a name that indicates a secret.</summary>
    public string HideInLines(string text) => string.Join('\n', HideValues(text).Split('\n').Select(Secrets.HideInText));

    /// <summary>Like <see cref="HideInLines"/>, but for each cell, so that a backend named "tokens" keeps its row.</summary>
    public string HideInTable(string text) => CellPattern().Replace(HideValues(text), cell => Secrets.HideInText(cell.Value));

    private string HideValues(string text)
    {
        foreach (var secret in _secrets)
            text = text.Replace(secret, Secrets.Hidden, StringComparison.Ordinal);
        return CredentialPattern().Replace(text, Secrets.Hidden);
    }

    private static bool IsHiddenWhole(WrittenValue value) =>
        ProgramArgumentPattern().IsMatch(value.Path) || (CheckPathPattern().IsMatch(value.Path) && value.Value.Length > 1);

    private static IEnumerable<string> FindHiddenParts(string value, string shown)
    {
        if (value == shown)
            return [];
        var pattern = string.Join("(.*)", shown.Split(Secrets.Hidden).Select(Regex.Escape));
        return Regex.Match(value, $@"\A{pattern}\z", RegexOptions.Singleline).Groups.Values.Skip(1).Select(part => part.Value);
    }

    private static string ReadSecretFile(string path)
    {
        try
        {
            return File.Exists(path) && new FileInfo(path).Length is > 0 and <= MaxSecretFileBytes ? File.ReadAllText(path).Trim() : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    // Every item of "arguments", and every item of a command line but the program.
    [GeneratedRegex(@"\.(?:arguments\[|(?:notify[\w-]*|query|claim|dns-program|program)\[(?!0\]))")]
    private static partial Regex ProgramArgumentPattern();

    [GeneratedRegex(@"\.(?:health|uri)\z")]
    private static partial Regex CheckPathPattern();

    [GeneratedRegex(@"\S+(?: \S+)*")]
    private static partial Regex CellPattern();

    // A webhook has its credential in the path. An Akka address has the name of the cluster in the place of a user.
    [GeneratedRegex(
        """
          -----BEGIN[A-Z ]*PRIVATE\ KEY-----[\s\S]*?(?:-----END[A-Z ]*-----|\z)
        | haactors-cluster-key-\d+:[\w-]+
        | (?<=(?<!akka[\w.]*)://)[^/\s@]+(?=@)
        | (?<=https?://[^/\s]+/)[^\s"']+
        | (?<=[?&][\w.%-]+=)[^&\s"']+
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex CredentialPattern();
}
