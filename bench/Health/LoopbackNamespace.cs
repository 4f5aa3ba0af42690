using HaActors.Lab.Network;

namespace HaActors.Bench.Health;

/// <summary>A private network namespace with only a loopback interface, because a node needs an address other than 127.0.0.1.</summary>
internal sealed class LoopbackNamespace : IDisposable
{
    public const string Address = "10.77.9.1";

    private readonly string _name;

    /// <summary>
    /// Creates the namespace and moves the calling thread into it, along with everything that the thread later opens or starts.
    /// </summary>
    public LoopbackNamespace(string name = "habench-health")
    {
        _name = name;
        if (!Environment.IsPrivilegedProcess)
            throw new BenchException("this benchmark creates a network namespace and must run as root");
        Shell.Try("ip", "netns", "del", _name);
        Shell.Run("ip", "netns", "add", _name);
        Shell.Run("ip", "-n", _name, "link", "set", "lo", "up");
        Shell.Run("ip", "-n", _name, "addr", "add", $"{Address}/24", "dev", "lo");
        LabNative.EnterNamespace(_name);
    }

    public void Dispose() => Shell.Try("ip", "netns", "del", _name);
}
