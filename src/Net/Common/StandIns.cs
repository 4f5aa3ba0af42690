using System.Reflection;

namespace HaActors.Net.Common;

/// <summary>Distinguishes the stand-ins under <c>embedded</c> from the packages that they replace.</summary>
public static class StandIns
{
    /// <summary>Whether the assembly with this name was built from this repository.</summary>
    public static bool IsEmbedded(string assemblyName) => CompanyOf(Assembly.Load(assemblyName)) == CompanyOf(typeof(StandIns).Assembly);

    private static string? CompanyOf(Assembly assembly) => assembly.GetCustomAttribute<AssemblyCompanyAttribute>()?.Company;
}
