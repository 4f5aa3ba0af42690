using HaActors.Lab.Network;

namespace HaActors.Bench.Failover;

/// <summary>ucarp with its default timing, one process per host.</summary>
internal sealed class UcarpRouter(string name) : Router
{
    private const string Program = "ucarp";
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(20);

    public override string Name => name;

    public override void Start(string host)
    {
        var up = WriteScript(host, "up", "add");
        var down = WriteScript(host, "down", "del");
        Launch(
            host,
            Program,
            "--interface=eth0",
            $"--srcip={Segment.AddressOf(host)}",
            "--vhid=51",
            "--pass=bench",
            $"--addr={Segment.Address}",
            $"--upscript={up}", $"--downscript={down}", $"--advskew={20 * Array.IndexOf(Segment.Hosts, host)}", "--preempt", "--shutdown");
    }

    public override void Kill(string host) => Signal(host, Program, LabNative.SigKill);

    public override void Stop(string host)
    {
        Signal(host, Program, LabNative.SigTerm);
        if (!SpinWait.SpinUntil(() => !FindProcesses(host, Program).Any(), StopTimeout))
            throw new BenchException($"ucarp on {host} did not exit");
    }

    private static string WriteScript(string host, string name, string verb)
    {
        var path = Path.Combine(LabNetwork.StateFolder, $"{host}-{name}.sh");
        File.WriteAllText(path, $"#!/bin/sh\nexec ip addr {verb} {Segment.Address}/24 dev \"$1\"\n");
        Shell.Run("chmod", "+x", path);
        return path;
    }
}
