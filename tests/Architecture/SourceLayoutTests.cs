using System.Text.RegularExpressions;

namespace HaActors.Architecture.Tests;

public sealed partial class SourceLayoutTests
{
    private const int MaxLineLength = 140;

    [Fact]
    public void Lines_outside_raw_strings_fit_the_max_length() => Assert.All(
        from file in Repository.Sources("src", "embedded", "tests", "lab", "sim", "bench")
        from line in RawString().Replace(File.ReadAllText(file), "\n").Split('\n')
        where line.Length > MaxLineLength
        select $"{Path.GetFileName(file)}: {line.Trim()}",
        line => Assert.Fail(line));

    [GeneratedRegex("(\"{3,}).*?\\1", RegexOptions.Singleline)]
    private static partial Regex RawString();
}
