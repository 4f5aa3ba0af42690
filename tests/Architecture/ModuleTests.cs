using System.Reflection;

namespace HaActors.Architecture.Tests;

/// <summary>Compares the dependencies of the compiled product with modules.txt.</summary>
public sealed class ModuleTests
{
    private static readonly string[] Assemblies =
    [
        "HaActors.Net", "HaActors.Proxy", "HaActors.Actors", "HaActors.Config", "HaActors.Import", "haactors", "HaActors.PbmProtocol",
        "pbm",
    ];

    private static readonly ILookup<ModuleDependency, string> Causes = ModuleDependency.Read([.. Assemblies.Select(Assembly.Load)]);

    private static readonly ModuleDependency[] Compiled = [.. Causes.Select(causes => causes.Key)];

    private static readonly ModuleDependency[] OfSubfolders = [.. Compiled.Where(found => found.From != ModuleDependency.OwnFiles)];

    private static readonly string[] KnownCycles = ReadList("cycles.txt");

    private static readonly ModuleDependency[] Listed =
    [
        .. from line in ReadList("modules.txt")
           let words = line.Split(' ')
           let module = words[0].TrimEnd(':')
           from used in words[1..]
           select new ModuleDependency(Path.GetDirectoryName(module)!, Path.GetFileName(module), used),
    ];

    [Fact]
    public void Every_compiled_dependency_is_listed() => AssertNone("unlisted", OfSubfolders.Except(Listed));

    [Fact]
    public void Every_listed_dependency_is_used() => AssertNone("unused", Listed.Except(Compiled));

    [Fact]
    public void Sibling_folders_have_no_cycle() => AssertNone("cycle", ModuleDependency.FindCycles(OfSubfolders));

    [Fact]
    public void Only_the_listed_parents_form_a_cycle_with_their_subfolders()
    {
        var cycles = ModuleDependency.FindCycles(Compiled).ToList();

        AssertNone("cycle", cycles.Where(found => !KnownCycles.Contains(found.Folder)));
        Assert.Empty(KnownCycles.Except(cycles.Select(found => found.Folder)));
    }

    [Theory]
    [InlineData(nameof(InMethod))]
    [InlineData(nameof(InLambda))]
    [InlineData(nameof(InAsyncMethod))]
    [InlineData(nameof(InAsyncLambda))]
    [InlineData(nameof(InIterator))]
    [InlineData(nameof(InLocalFunction))]
    [InlineData(nameof(InTypeArgument))]
    public void Dependency_by_full_name_is_found(string type) => Assert.Contains(
        ModuleDependency.Read(typeof(ModuleTests).Assembly)[new("", "Architecture", "Net")],
        cause => cause.StartsWith($"{type} uses ", StringComparison.Ordinal));

    [Fact]
    public void Cycle_through_the_files_of_the_parent_is_found()
    {
        ModuleDependency[] cycle = [new("Proxy", ".", "Http"), new("Proxy", "Http", "Rules"), new("Proxy", "Rules", ".")];

        Assert.Equal(cycle, ModuleDependency.FindCycles([.. cycle, new("Proxy", "Http", "Log"), new("Other", "Log", "Http")]));
    }

    private static string[] ReadList(string name) =>
        [.. File.ReadLines(Path.Combine(Repository.Root, "tests/Architecture", name)).Where(line => line is [not '#', ..])];

    private static void AssertNone(string kind, IEnumerable<ModuleDependency> dependencies)
    {
        var lines = dependencies.Select(found => $"{kind} {found} ({string.Join(", ", Causes[found].Distinct())})").Order().ToList();
        Assert.True(lines.Count == 0, "\n" + string.Join('\n', lines));
    }

    private static class InMethod
    {
        public static string Use() => Net.Common.PrintableText.From("");
    }

    private static class InLambda
    {
        public static Func<string> Use(string text) => () => Net.Common.PrintableText.From(text);
    }

    private static class InAsyncMethod
    {
        public static async Task<string> Use(Task<string> text) => Net.Common.PrintableText.From(await text);
    }

    private static class InAsyncLambda
    {
        public static Func<Task<string>> Use(Task<string> text) => async () => Net.Common.PrintableText.From(await text);
    }

    private static class InIterator
    {
        public static IEnumerable<string> Use()
        {
            yield return Net.Common.PrintableText.From("");
        }
    }

    private static class InLocalFunction
    {
        public static string Use()
        {
            return Local();

            static string Local() => Net.Common.PrintableText.From("");
        }
    }

    private static class InTypeArgument
    {
        public static object Use() => new List<Net.Model.IpPrefix>();
    }
}
