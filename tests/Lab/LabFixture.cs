using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>
/// Checks the prerequisites for network namespaces and gives each test a uniquely named lab, because tests run in parallel.
/// </summary>
public static class LabFixture
{
    /// <summary>The timeout for a response that must arrive. A busy machine can stall any program for seconds.</summary>
    public static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(20);

    private static int _labs;

    /// <summary>
    /// Delays tiered recompilation, which does not help programs that run for seconds. It took a third of a node's CPU time over 15 s, and
    /// more than half of a lab web server's. The call count is hexadecimal.
    /// </summary>
    static LabFixture() => Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "1000");

    /// <summary>Skips the calling test with a reason if namespaces cannot be created.</summary>
    public static void Require()
    {
        Needs.NetworkNamespaces();
        Needs.Mounts();
        Needs.Pcap();
        Programs.Find("haactors");
        Programs.Find("lab");
    }

    /// <summary>Gives the calling test its own lab. The lab is removed when the result is disposed or the process exits.</summary>
    public static IDisposable CreateLab()
    {
        Require();
        return new LabScope($"hatest{Environment.ProcessId}x{Interlocked.Increment(ref _labs)}");
    }

    /// <summary>Creates hosts on one switch for the duration of a test. They are removed however the test ends.</summary>
    public static IDisposable Hosts(params (string Name, string Address)[] hosts)
    {
        var lab = CreateLab();
        try
        {
            LabNetwork.Create(hosts.ToDictionary(host => host.Name, host => host.Address));
            return lab;
        }
        catch
        {
            lab.Dispose();
            throw;
        }
    }

    /// <summary>Creates a host for each node of a cluster, in a /24 network, followed by the other hosts.</summary>
    public static IDisposable Hosts(LabCluster cluster, params (string Name, string Address)[] others) =>
        Hosts([.. cluster.ListHosts(24), .. others]);

    private sealed class LabScope : IDisposable
    {
        private readonly string _name;

        public LabScope(string name)
        {
            LabNetwork.Name = _name = name;
            AppDomain.CurrentDomain.ProcessExit += Remove;
        }

        public void Dispose()
        {
            AppDomain.CurrentDomain.ProcessExit -= Remove;
            Remove(null, EventArgs.Empty);
        }

        private void Remove(object? sender, EventArgs e)
        {
            // ProcessExit runs on a thread on which the lab name is not set.
            LabNetwork.Name = _name;
            LabNetwork.Remove();
        }
    }
}
