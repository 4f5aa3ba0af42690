namespace HaActors.Lab.Tests.Platforms;

/// <summary>Runs nodes with libnftables 0.9.8, on this machine's kernel.</summary>
[RunsInPairs]
public sealed class OldestNftablesTests
{
    [Fact]
    public async Task Every_rule_set_loads_and_carries_traffic()
    {
        LabFixture.Require();
        Assert.SkipUnless(File.Exists("/usr/bin/python3"), "needs python3: Debian package python3");

        var output = await Platform.RunAsync(
            "unshare", "--net", "--mount", "env", $"NODE_LIBRARY_PATH={Platform.FindOldestNftables()}",
            "/usr/bin/python3", "-B", Platform.PathOf("scenario.py"), Programs.Find("haactors"), "plain");

        Assert.Contains("h1 uses the given libnftables", output, StringComparison.Ordinal);
    }
}
