using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Launch;

/// <summary>Runs the Debian package's first script with another /proc/cpuinfo.</summary>
[Trait("Tier", "Gate")]
public sealed class ProcessorCheckTests
{
    private const string Qemu64 = "flags\t\t: fpu sse sse2 pni cx16 hypervisor lahf_lm";

    [Theory]
    [InlineData("install")]
    [InlineData("upgrade")]
    public void Package_is_refused_on_a_processor_that_cannot_run_it(string action)
    {
        var (status, _, error) = Run(action, Qemu64);

        Assert.Equal(1, status);
        Assert.Contains("needs an x86-64-v2 processor, but this one lacks: popcnt sse4_1 sse4_2 ssse3\n", error);
    }

    [Theory]
    [InlineData("upgrade", Qemu64 + " ssse3 sse4_1 sse4_2 popcnt")]
    [InlineData("upgrade", "Features\t: fp asimd evtstrm crc32 cpuid")]
    [InlineData("install", "")]
    [InlineData("abort-upgrade", Qemu64)]
    public void Script_passes_without_proof_of_such_a_processor_and_in_a_rollback(string action, string cpuInfo) =>
        Assert.Equal((0, "", ""), Run(action, cpuInfo));

    private static (int Status, string Output, string Error) Run(string action, string cpuInfo)
    {
        var packaging = Path.Combine(Programs.Root(AppContext.BaseDirectory), "packaging");
        var script = Shell.Run("sh", $"{packaging}/expand.sh", $"{packaging}/debian/preinst", "1", "/usr/lib/haactors");
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, $"processor\t: 0\n{cpuInfo}\n");
            return Shell.Try("sh", "-c", script.Replace("/proc/cpuinfo", file), "preinst", action);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
