using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Host.Cli.Joining;
using HaActors.Import;
using HaActors.Import.Review;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Import;

/// <summary>What an operator has once no point of the verdict is open.</summary>
/// <param name="Copy">The file that was imported last.</param>
/// <param name="Pasted">The lines that were added to the result.</param>
internal sealed record AdviceResult(string Copy, string Pasted = "");

/// <summary>Follows the printed advice of <c>import</c> and <c>join --check</c> literally.</summary>
internal sealed class AdvisedOperator : IDisposable
{
    private const int MaxEdits = 4;

    private readonly TempFiles _files = new();

    public void Dispose() => _files.Dispose();

    /// <summary>Returns the result of each combination of the offered ways, before and after the advice of the join.</summary>
    public List<AdviceResult> Migrate(string file) =>
        [.. Import(file, MaxEdits).SelectMany(result => new[] { result, Join(file, result) }).Distinct()];

    private IEnumerable<AdviceResult> Import(string file, int edits)
    {
        var points = Read(new SwitchReview(Translate(file), DateTime.UtcNow).Blockers);
        IEnumerable<string> choices = [""];
        foreach (var point in points)
            choices = choices.SelectMany(_ => ListAdditions(point), string.Concat);
        var copies = points.SelectMany(point => ListCopies(file, point)).Where(_ => edits > 0);
        return choices.Select(pasted => new AdviceResult(file, pasted)).Concat(copies.SelectMany(copy => Import(copy, edits - 1)));
    }

    private AdviceResult Join(string file, AdviceResult result)
    {
        var cluster = ConfigTree.Parse(ConfigLoader.FromText("cluster", Translate(result.Copy).Text + result.Pasted), [])!;
        var points = Read(new OldFiles(Translate(file)).Report(cluster, [], TextWriter.Null));
        return result with { Pasted = result.Pasted + string.Concat(points.SelectMany(ListAdditions)) };
    }

    private static string[] Read(List<Blocker> blockers) =>
        string.Concat(new BlockerList(blockers, []).FormatOpen().Select(line => $"\n{line}")).Split("\n- ")[1..];

    /// <summary>An accepted loss adds nothing.</summary>
    private static IEnumerable<string> ListAdditions(string point)
    {
        if (point.Contains("add: --accept ", StringComparison.Ordinal))
            yield return "";
        var blocks = Regex.Matches(point, @"set this in (\S+):(?:\n    (.*))+")
            .SelectMany(block => block.Groups[2].Captures, (block, line) => $"{block.Groups[1]}.{line}");
        if (blocks.Concat(Regex.Matches(point, @"(?m)^    ha\..*").Select(each => each.Value)).ToList() is [_, ..] lines)
            yield return $"{string.Join('\n', lines)}\n";
    }

    private static IEnumerable<string> ListCopies(string file, string point)
    {
        var number = int.Parse(Regex.Match(point, @"\.cfg:(\d+):").Groups[1].Value);
        var shown = Regex.Match(point, "import that:\n    (.*)").Groups[1].Value;
        if (Regex.IsMatch(point, "delete this line|a copy without this line"))
            yield return Change(_ => "");
        if (Regex.IsMatch(point, "Remove this restriction"))
            yield return Change(line => string.Join(' ', line.Split(' ')[..2]));
        if (Regex.IsMatch(point, "(?i)replace this line"))
            yield return Change(_ => shown.Replace("ADDRESS", "192.0.2.1"));
        if (Regex.IsMatch(point, "replace this backend's stick lines"))
            yield return Regex.Replace(Change(_ => shown), "(?m)^stick.*", "");
        if (Regex.IsMatch(point, "set this in the section and its backends"))
            yield return file.Replace("mode tcp", shown);

        string Change(Func<string, string> edit) =>
            string.Join('\n', file.Split('\n').Select((old, i) => i + 1 == number ? edit(old) : old));
    }

    private Translation Translate(string text) =>
        Translation.TryCreate(new(null, [_files.Write("haproxy.cfg", text)], null), Interfaces.None, TextWriter.Null)!;
}
