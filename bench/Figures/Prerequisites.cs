using HaActors.Bench.Proxy;
using HaActors.Bench.Visitors;
using HaActors.Lab.Network;

namespace HaActors.Bench.Figures;

/// <summary>Checks the needs of all sections before the first one runs.</summary>
internal static class Prerequisites
{
    public static void Check()
    {
        LabNetwork.EnsureRoot();
        LabNetwork.EnsureNoLabExists();
        (string File, string Package)[] tools =
        [
            .. Workspace.Requirements, .. VisitorBench.Requirements,
            PhpOrigin.Requirement, ("keepalived", "keepalived"), ("nft", "nftables"),
        ];
        var missing = string.Join(' ', tools.Distinct().Where(tool => Tools.FindProgram(tool.File) is null).Select(tool => tool.Package));
        if (missing != "")
            throw new BenchException($"tools are missing: run apt-get install {missing}");

        var (haproxy, version) = (Tools.FindProgram("haproxy"), Setup.ReadVersion("haproxy", "-v"));
        if (!version.StartsWith("3.", StringComparison.Ordinal))
            throw new BenchException($"{haproxy} is version {version}: put HAProxy 3 first on PATH");
        if (!Shell.Run("haproxy", "-vv").Contains("+OPENSSL ", StringComparison.Ordinal))
            throw new BenchException($"{haproxy} has no TLS: put a build with OpenSSL first on PATH");
        if (Shell.Try("perf", "stat", "-e", LoadGenerator.SystemCallEvent, "true") is (not 0, _, var error))
            throw new BenchException($"perf cannot count system calls: {error.Trim()}");
    }
}
