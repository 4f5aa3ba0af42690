using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

// So many classes at once, on two processors as well: they wait for the timers of real services, routers and clusters more than they work.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
[assembly: TestCollectionOrderer(LongestFirst.Type, "HaActors.Lab.Tests")]

namespace HaActors.Lab.Tests;

/// <summary>What a test needs to make network namespaces, or why it can't; a lab of the test's own name, as tests run side by side.</summary>
public static class LabFixture
{
    /// <summary>For one answer that must come; a busy machine may hold any program up for seconds.</summary>
    public static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(20);

    private static int _labs;

    /// <summary>
    /// Programs that live for seconds gain nothing from compiling their code a second time: it took a third of what a node used in 15 s, and more than
    /// half of what a web server of the lab did. The number of calls before it is hexadecimal.
    /// </summary>
    static LabFixture() => Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "1000");

    /// <summary>Skips the calling test, saying why, where namespaces cannot be made.</summary>
    public static void Require()
    {
        Skip.IfNot(Environment.UserName == "root", "needs root: makes network namespaces");
        Skip.IfNot(File.Exists("/usr/sbin/ip") || File.Exists("/sbin/ip") || File.Exists("/usr/bin/ip"), "needs ip: Debian package iproute2");
    }

    /// <summary>From here to the end of the calling test, the lab is one of its own; nothing of it stays when the result is disposed, or the process ends.</summary>
    public static IDisposable Claim()
    {
        Require();
        return new OwnLab($"hatest{Environment.ProcessId}x{Interlocked.Increment(ref _labs)}");
    }

    /// <summary>Makes hosts on one switch for the length of a test; nothing stays when it ends, however it ends.</summary>
    public static IDisposable Hosts(params (string Name, string Address)[] hosts)
    {
        var lab = Claim();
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

    /// <summary>Waits for what other programs bring about; leaves them the processors between two looks.</summary>
    public static void Until(Func<bool> condition, TimeSpan limit, string what)
    {
        var start = Stopwatch.GetTimestamp();
        while (!condition())
        {
            Assert.True(Stopwatch.GetElapsedTime(start) < limit, $"not within {limit.TotalSeconds:0} s: {what}");
            Thread.Sleep(100);
        }
    }

    private sealed class OwnLab : IDisposable
    {
        private readonly string _name;

        public OwnLab(string name)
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
            // The end of the process comes on a thread that never heard of the name.
            LabNetwork.Name = _name;
            LabNetwork.Remove();
        }
    }
}

/// <summary>Tests that measure, or load the machine: one after the other, when all others are done. Classes outside of it run side by side.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class LabCollection
{
    public const string Name = "lab";
}
