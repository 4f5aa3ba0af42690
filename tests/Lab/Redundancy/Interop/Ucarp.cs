using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Redundancy.Interop;

/// <summary>A real ucarp for the VIP of <see cref="EngineUnderTest.CarpSettings"/>.</summary>
internal static class Ucarp
{
    public static void Require() => Assert.SkipUnless(LabUcarp.IsInstalled, "needs ucarp: Debian package ucarp");

    public static LabRouter On(string host, string source, int advSkew, string password = "love") =>
        LabUcarp.Start(host, source, EngineUnderTest.Vip, "--vhid=51", $"--pass={password}", $"--advskew={advSkew}");
}
