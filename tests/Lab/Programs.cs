using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests;

/// <summary>The programs that <c>./ha build</c> produces; <c>./ha test Lab</c> builds them first.</summary>
internal static class Programs
{
    /// <summary>artifacts/bin of this checkout, or the folder beside it that HA_PROGRAMS names.</summary>
    public static string Folder { get; } =
        Environment.GetEnvironmentVariable("HA_PROGRAMS") ?? Path.Combine(Root(AppContext.BaseDirectory), "artifacts", "bin");

    /// <summary>Returns the folder with the programs of the previous release, or skips the calling test.</summary>
    public static string FindPreviousRelease()
    {
        var release = Environment.GetEnvironmentVariable("HA_PREVIOUS_RELEASE");
        Assert.SkipWhen(release is null, "needs an earlier release: ./ha test release builds it, in a clone with full history");
        return Path.GetFullPath(Path.Combine(Folder, "..", "earlier", release, "bin"));
    }

    /// <summary>Returns the full path of a program, or skips the calling test if it is missing.</summary>
    public static string Find(string name)
    {
        var path = Path.Combine(Folder, name);
        Assert.SkipUnless(File.Exists(path), $"needs {path}: ./ha test Lab builds it");
        return path;
    }

    /// <summary>Runs a program on a lab host and waits for it to exit.</summary>
    public static (int Status, string Output, string Error) RunIn(string host, params string[] command) =>
        Shell.Try("ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. command]);

    /// <summary>The configuration file that all nodes of a test include.</summary>
    public static string SharedConfig => LabCluster.DefaultSharedConfig;

    /// <summary>Starts nodes with the given shared settings, and returns when they are ready. They stop with the lab.</summary>
    public static void Start(string settings, params IEnumerable<LabNode> nodes) => new LabCluster(nodes).Start(settings);

    /// <summary>Starts the lab's web server on a host, and returns when it listens. Its responses begin with its name.</summary>
    /// <param name="endpoint">ADDRESS:PORT.</param>
    public static void Serve(string host, string name, string endpoint) => WebServer.Start(Find("lab"), host, name, endpoint);

    public static string Root(string folder) =>
        File.Exists(Path.Combine(folder, "HaActors.sln"))
            ? folder
            : Root(Path.GetDirectoryName(folder) ?? throw new InvalidOperationException("HaActors.sln is in no parent folder"));
}
