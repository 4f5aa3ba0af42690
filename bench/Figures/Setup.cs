using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using HaActors.Lab.Network;

namespace HaActors.Bench.Figures;

/// <summary>The machine and the versions of a run.</summary>
internal sealed record Setup(string Release, string Peers, string Hardware, string Platform)
{
    public static Setup Read(string programs) => new(
        $"HaActors {ReadVersion(Path.Combine(programs, "haactors"), "--version")}",
        $"HAProxy {ReadVersion("haproxy", "-v")} with OpenSSL {ReadVersion("haproxy", "-vv", after: "Running on ")}, "
            + $"nginx {ReadVersion("nginx", "-v")}, keepalived {ReadVersion("keepalived", "-v")}",
        DescribeProcessors(),
        $"{RuntimeInformation.OSDescription}, Linux {Environment.OSVersion.Version.ToString(2)}, "
            + $"OpenSSL {ReadVersion("openssl", "version")}");

    /// <summary>Returns the first version number that a program prints.</summary>
    /// <param name="after">A text that precedes the number in its line.</param>
    public static string ReadVersion(string program, string option, string after = "")
    {
        var (_, output, error) = Shell.Try(program, option);
        return Regex.Match(output + error, $@"{after}.*?(\d+(\.\d+)+)") is { Success: true } match
            ? match.Groups[1].Value
            : throw new BenchException($"{program} {option} printed no version: {error.Trim()}");
    }

    private static string DescribeProcessors()
    {
        var lines = File.ReadAllLines("/proc/cpuinfo");
        var model = lines.FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(':')[1].Trim();
        var kind = lines.Any(line => line.Contains(" hypervisor", StringComparison.Ordinal)) ? "virtual processors" : "processors";
        return $"{Environment.ProcessorCount} {kind}, {model ?? $"{RuntimeInformation.OSArchitecture}"}";
    }
}
