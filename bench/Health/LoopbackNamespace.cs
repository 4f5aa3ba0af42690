using HaActors.Lab.Network;

namespace HaActors.Bench.Health;

/// <summary>A private network namespace with only a loopback interface, because a node needs an address other than 127.0.0.1.</summary>
internal sealed class LoopbackNamespace : IDisposable
{
    public const string Address = "10.77.9.1";

    private const string Name = "habench-health";

    /// <summary>
    /// Creates the namespace and moves the calling thread into it, along with everything that the thread later opens or starts.
    /// </summary>
    public LoopbackNamespace()
    {
        if (!Environment.IsPrivilegedProcess)
            throw new BenchException("it runs in a network namespace: run it as root");
        Shell.Try("ip", "netns", "del", Name);
        Shell.Run("ip", "netns", "add", Name);
        Shell.Run("ip", "-n", Name, "link", "set", "lo", "up");
        Shell.Run("ip", "-n", Name, "addr", "add", $"{Address}/24", "dev", "lo");
        LabNative.EnterNamespace(Name);
    }

    public void Dispose() => Shell.Try("ip", "netns", "del", Name);
}
