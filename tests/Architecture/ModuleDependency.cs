using System.Reflection;
using ArchUnitNET.Loader;

namespace HaActors.Architecture.Tests;

/// <summary>A dependency between two modules of one folder. A module is a subfolder, or <c>.</c> for the folder's own files.</summary>
internal sealed record ModuleDependency(string Folder, string From, string To)
{
    public const string OwnFiles = ".";

    private const string RootNamespace = "HaActors.";

    /// <summary>Reads the dependencies from compiled code, each with the pairs of types that cause it.</summary>
    /// <remarks>Skips type parameters, because the library merges those of the same name, whichever type declares them.</remarks>
    public static ILookup<ModuleDependency, string> Read(params Assembly[] assemblies) =>
        (from type in new ArchLoader().LoadAssemblies(assemblies).Build().Types
         from used in type.Dependencies.Select(dependency => dependency.Target).Distinct()
         where !used.IsGenericParameter
         let source = type.Namespace.FullName
         let target = used.Namespace?.FullName ?? ""
         where source != target && IsOwn(source) && IsOwn(target)
         select (Dependency: Between(source, target), Cause: $"{type.Name} uses {used.Name}"))
        .ToLookup(found => found.Dependency, found => found.Cause);

    /// <summary>Returns the dependencies that are part of a cycle.</summary>
    public static IEnumerable<ModuleDependency> FindCycles(IReadOnlyCollection<ModuleDependency> all)
    {
        var uses = all.ToLookup(dependency => (dependency.Folder, dependency.From), dependency => dependency.To);
        return all.Where(dependency => Reaches(dependency, dependency.To, []));

        bool Reaches(ModuleDependency start, string module, HashSet<string> visited) =>
            module == start.From || (visited.Add(module) && uses[(start.Folder, module)].Any(next => Reaches(start, next, visited)));
    }

    public override string ToString() => $"{Path.Join(Folder, From)}: {To}";

    private static bool IsOwn(string name) => name.StartsWith(RootNamespace, StringComparison.Ordinal);

    /// <summary>A namespace equals its folder. The dependency belongs to the folder at which the two paths diverge.</summary>
    private static ModuleDependency Between(string source, string target)
    {
        string[] from = [.. source[RootNamespace.Length..].Split('.'), OwnFiles];
        string[] to = [.. target[RootNamespace.Length..].Split('.'), OwnFiles];
        var depth = from.AsSpan().CommonPrefixLength(to);
        return new ModuleDependency(Path.Join(from[..depth]), from[depth], to[depth]);
    }
}
