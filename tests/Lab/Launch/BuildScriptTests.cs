using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Launch;

/// <summary>Runs a copy of <c>./ha build</c> as root on a machine that lacks libpcap, with stand-ins for dotnet and apt-get.</summary>
[Trait("Tier", "Gate")]
public sealed class BuildScriptTests : IDisposable
{
    private const string Sdk = "11.0.100 [/home/a b/.dotnet/sdk]";

    private readonly string _checkout = Directory.CreateTempSubdirectory("ha-script").FullName;

    public BuildScriptTests()
    {
        var script = File.ReadAllText(Path.Combine(Programs.Root(AppContext.BaseDirectory), "ha"));
        Write("ha", script.Replace("libpcap.so", "missing.so").Replace("/usr/sbin/policy-rc.d", $"{_checkout}/policy"));
        Write("id", "echo 0");
        Write("apt-get", "exit 100");
        Write("find", "");
        Write("dotnet", """
            [ "$1" != --list-sdks ] || { echo "$SDKS"; exit; }
            while [ "$1" != -o ]; do shift; done
            mkdir -p "$2"
            echo "$DOTNET_ROOT" >runtime
            for project in a b; do echo "/$project.csproj : warning NU1903: Package 'P' 1.0 has a known vulnerability [/$project]"; done
            """);
    }

    [Theory]
    [InlineData("9.0.110 [/usr/lib/dotnet/sdk]\n10.0.401 [/usr/lib/dotnet/sdk]", "has only 9.0.110 10.0.401")]
    [InlineData("", "has no SDK")]
    public void Unsuitable_SDK_is_named(string sdks, string expected)
    {
        var (status, _, error) = Build(sdks);

        Assert.Equal(1, status);
        Assert.Contains($"needs the .NET 11 SDK, but {_checkout}/dotnet {expected}", error);
    }

    [Fact]
    public void Build_continues_after_a_failure_of_apt_and_an_advisory()
    {
        var (status, _, error) = Build(Sdk);

        Assert.True(status == 0, error);
        Assert.Contains("apt-get could not install: libpcap0.8", error);
        Assert.Contains("ha: warning: NU1903: Package 'P' 1.0 has a known vulnerability\nha: building pbm", error);
    }

    [Fact]
    public void Programs_get_the_runtime_of_the_SDK_on_the_path()
    {
        Build($"9.0.110 [/usr/lib/dotnet/sdk]\n{Sdk}");

        Assert.Equal("/home/a b/.dotnet\n", File.ReadAllText($"{_checkout}/runtime"));
    }

    public void Dispose() => Directory.Delete(_checkout, recursive: true);

    private (int Status, string Output, string Error) Build(string sdks) =>
        Shell.Try("env", $"SDKS={sdks}", $"PATH={_checkout}:/usr/bin:/bin", "bash", $"{_checkout}/ha", "build");

    private void Write(string program, string text)
    {
        File.WriteAllText($"{_checkout}/{program}", $"#!/bin/sh\n{text}\n");
        Shell.Run("chmod", "+x", $"{_checkout}/{program}");
    }
}
