namespace HaActors.Host.Cli;

/// <summary>Finds the programs that commands run.</summary>
internal static class InstalledPrograms
{
    /// <summary>Searches beside haactors and in PATH. Process.Start would also search the working directory.</summary>
    public static string? Find(string name)
    {
        var own = AppContext.BaseDirectory;
        string[] folders = [own, Path.Combine(own, "..", name), .. Environment.GetEnvironmentVariable("PATH")?.Split(':') ?? []];
        return folders.Where(Path.IsPathRooted).Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);
    }
}
