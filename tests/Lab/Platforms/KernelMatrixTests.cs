namespace HaActors.Lab.Tests.Platforms;

/// <summary>Runs the packaged programs on Debian's stock kernels, under emulation and without a network device.</summary>
[Trait("Tier", "Release")]
[Collection(LabCollection.Name)]
public sealed class KernelMatrixTests(ITestOutputHelper output)
{
    [Fact]
    public Task Two_nodes_work_on_linux_5_10_with_the_oldest_nftables() =>
        BootAsync("bullseye", "amd64", "stacked", Platform.FindOldestNftables());

    [Fact]
    public Task Two_nodes_work_on_linux_6_1() => BootAsync("bookworm", "amd64", "stacked");

    [Fact]
    public Task Two_nodes_work_on_linux_6_12() => BootAsync("trixie", "amd64", "stacked");

    [Fact]
    public Task Precompiled_arm64_package_serves_a_vip() => BootAsync("bookworm", "arm64", "single");

    /// <param name="libraries">A folder with another libnftables for the nodes, or null.</param>
    private async Task BootAsync(string suite, string architecture, string scenario, string? libraries = null)
    {
        var cache = Path.Combine(Platform.Artifacts, "vm");
        var packages = Path.Combine(Platform.Artifacts, "package");
        var tarballs = Directory.Exists(packages) ? Directory.GetFiles(packages, $"*{architecture}.tar.gz") : [];
        Assert.SkipWhen(
            tarballs.Length == 0 || !Directory.Exists(Path.Combine(cache, $"kernel-{suite}-{architecture}")),
            "needs the package, qemu and the kernel: ./ha test release prepares them");
        var files = Directory.CreateTempSubdirectory().FullName;
        try
        {
            await Platform.RunAsync("tar", "--strip-components=1", "-xzf", Assert.Single(tarballs), "-C", files);
            await Platform.RunAsync("chmod", "755", files);
            await Platform.RunAsync("cp", Platform.PathOf("scenario.py"), Platform.PathOf("network.py"), files);
            if (libraries is not null)
                await Platform.RunAsync("cp", "-a", libraries, Path.Combine(files, "libraries"));

            // The two settings of .NET only save emulation time.
            output.WriteLine(await Platform.RunAsync(
                Platform.PathOf("vm.sh"), cache, suite, architecture, files,
                "env", "DOTNET_EnableWriteXorExecute=0", "DOTNET_TC_CallCounting=0",
                $"NODE_LIBRARY_PATH={(libraries is null ? "" : "/opt/test/libraries")}",
                "python3", "scenario.py", "bin/haactors", scenario));
        }
        finally
        {
            Directory.Delete(files, recursive: true);
        }
    }
}
