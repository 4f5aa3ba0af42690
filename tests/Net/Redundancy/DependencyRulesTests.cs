using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>Enforces the module boundaries within src/Net by reading its source.</summary>
public sealed partial class DependencyRulesTests
{
    [Fact]
    public void Wire_formats_and_state_machines_use_no_clock_or_IO()
    {
        string[] allowed =
        [
            "System.Buffers", "System.Buffers.Binary", "System.Globalization", "System.Net", "System.Net.Sockets",
            "System.Collections.Immutable", "System.Numerics",
            "System.Runtime.CompilerServices", "System.Diagnostics.CodeAnalysis", "System.Security.Cryptography", "System.Text",
            "System.Buffers.Text", "HaActors.Net.Model", "HaActors.Net.Model.Vips",
        ];
        var pure = Sources("Wire")
            .Concat(Sources("Redundancy").Where(file => !file.Path.Contains("/Runtime/", StringComparison.Ordinal)))
            .ToArray();
        Assert.NotEmpty(pure);
        Assert.All(pure, file => Assert.Empty(Usings().Matches(file.Text).Select(match => match.Groups[1].Value).Except(allowed)));
        Assert.All(
            pure, file => Assert.DoesNotMatch(@"\b(DateTime|Stopwatch\.|Environment\.|Thread\.|Task\.|File\.|new Socket)", file.Text));
    }

    [Fact]
    public void Redundancy_code_uses_no_wall_clock() =>
        Assert.All(
            Sources("Redundancy").Concat(Sources("Link")).Concat(Sources("Wire")),
            file => Assert.DoesNotMatch(@"\b(DateTime\w*|GetUtcNow|GetLocalNow|gettimeofday|CLOCK_REALTIME)\b", file.Text));

    [Fact]
    public void Native_imports_exist_only_in_the_Native_folder() =>
        Assert.All(
            Sources("").Where(file => NativeFunction().IsMatch(file.Text)),
            file => Assert.Contains("/src/Net/Native/", file.Path, StringComparison.Ordinal));

    [Fact]
    public void Only_one_source_file_references_SharpPcap() =>
        Assert.Equal(
            "PcapLinkPort.cs",
            Path.GetFileName(Assert.Single(Sources(""), file => file.Text.Contains("using SharpPcap;", StringComparison.Ordinal)
                || file.Text.Contains("SharpPcap.", StringComparison.Ordinal)).Path));

    private static IEnumerable<(string Path, string Text)> Sources(string folder, [CallerFilePath] string here = "") =>
        Directory.EnumerateFiles(
                Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../../../src/Net", folder)),
                "*.cs",
                SearchOption.AllDirectories)
            .Select(path => (path, File.ReadAllText(path)));

    [GeneratedRegex(@"^using (?:static )?(?!HaActors\.Net\.(?:Wire|Redundancy))([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Usings();

    [GeneratedRegex(@"\[(LibraryImport|DllImport)")]
    private static partial Regex NativeFunction();
}
