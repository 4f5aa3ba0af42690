using System.Diagnostics;
using System.Globalization;
using HaActors.Lab.Network;

namespace HaActors.Bench.Failover;

/// <summary>
/// Measures the client outage when the owner of an address fails and when it returns, compared with keepalived and ucarp on the same
/// segment. Uses 1 ms pings, a loop of TCP connections and one long-lived stream, and reports the worst trial.
/// </summary>
/// <param name="programs">The folder that contains haactors and pbm.</param>
/// <param name="only">Runs only the failures or contenders whose name contains this text; empty for all.</param>
internal sealed class FailoverBench(string programs, int trials, string only = "")
{
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(90);

    // A stopping node waits up to shutdown-timeout for its connections to close. Connections that the client closes within that time must
    // not break.
    private static readonly TimeSpan ShortConnectionLifetime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StableTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>The host that every contender prefers, and the one that fails in each trial.</summary>
    private static readonly string PreferredHost = Segment.Hosts[0];

    private readonly long _start = Stopwatch.GetTimestamp();

    /// <summary>One contender and the failure applied to its owner in each trial.</summary>
    /// <param name="Restore">Undoes the failure. The address then moves back, which is also measured.</param>
    private sealed record Series(string Loss, string Contender, Func<Router> Make, Action<Router> Lose, Action<Router> Restore);

    /// <summary>The shortest duration of a trial with a failure.</summary>
    public TimeSpan MinLossDuration { get; init; }

    /// <summary>Reads <c>--trials N</c>, 1-1000, default 10, and <c>--only TEXT</c>.</summary>
    public static FailoverBench Parse(string programs, string[] options)
    {
        (var trials, var only) = (10, "");
        for (var i = 0; i < options.Length; i += 2)
        {
            var value = i + 1 < options.Length ? options[i + 1] : throw new BenchException($"{options[i]}: needs a value");
            switch (options[i])
            {
                case "--trials" when int.TryParse(value, out trials) && trials is > 0 and <= 1000:
                    break;
                case "--only":
                    only = value;
                    break;
                default:
                    throw new BenchException($"{options[i]} {value}: must be --trials N, 1-1000, or --only TEXT");
            }
        }

        return new FailoverBench(programs, trials, only);
    }

    /// <returns>The exit status: 1 if a target was missed.</returns>
    public int Run()
    {
        if (!Environment.IsPrivilegedProcess)
            throw new BenchException("this benchmark creates network namespaces and must run as root");
        Tools.EnsureInstalled("keepalived", "keepalived");
        Tools.EnsureInstalled("ucarp", "ucarp");
        List<Trial> results = [];
        List<string> unfinished = [];
        try
        {
            foreach (var contender in AllSeries()
                .Where(series => $"{series.Loss} {series.Contender}".Contains(only, StringComparison.Ordinal))
                .GroupBy(series => series.Contender))
            {
                try
                {
                    Measure(contender, results);
                }
                catch (BenchException error)
                {
                    Console.Error.WriteLine($"bench: {error.Message}");
                    unfinished.Add(error.Message);
                    NodeLogs.Save($"failover-{unfinished.Count}");
                }
            }
        }
        finally
        {
            LabNetwork.Remove();
        }

        var passed = FailoverReport.Print(results, trials, unfinished);
        Console.WriteLine(
            FormattableString.Invariant($"{Stopwatch.GetElapsedTime(_start).TotalMinutes:0.0} minutes; load {LoadNow} at the end"));
        return passed ? 0 : 1;
    }

    /// <summary>Runs the trials of one failure of one contender. The result omits the recoveries.</summary>
    public List<Trial> Measure(string loss, string contender)
    {
        List<Trial> results = [];
        using var cleanup = new InterruptCleanup();
        try
        {
            Measure(AllSeries().Where(series => series.Loss == loss && series.Contender == contender), results);
            return results.FindAll(trial => trial.Loss == loss);
        }
        finally
        {
            LabNetwork.Remove();
        }
    }

    private static string LoadNow => File.ReadAllText("/proc/loadavg").Split(' ')[0];

    private IEnumerable<Series> AllSeries()
    {
        (string Name, Func<string, Router> Make)[] contenders =
        [
            (FailoverReport.Default, name => new HaActorsRouter(name, programs, "")),
            (FailoverReport.Vrrp2, name => new HaActorsRouter(name, programs, "vip-defaults { protocol = vrrp2 }")),
            (FailoverReport.Carp, name => new HaActorsRouter(name, programs, "vip-defaults { protocol = carp, password = bench }")),
            (FailoverReport.Fast, name => new HaActorsRouter(name, programs, "vip-defaults { advert-interval = 10ms }")),
            (FailoverReport.DefaultKeepalived, name => new KeepalivedRouter(name, "", "1")),
            (FailoverReport.FastKeepalived, name => new KeepalivedRouter(name, "vrrp_version 3", "0.01")),
            ("ucarp, default", name => new UcarpRouter(name)),
        ];
        foreach ((var name, var make) in contenders)
        {
            Series Of(string loss, Action<Router> lose, Action<Router> restore) => new(loss, name, () => make(name), lose, restore);
            yield return Of(
                FailoverReport.HostLoss,
                _ => LabNetwork.SetCable(PreferredHost, plugged: false),
                _ => LabNetwork.SetCable(PreferredHost, plugged: true));
            yield return Of("SIGKILL", router => router.Kill(PreferredHost), Restart);
            yield return Of("SIGTERM", router => router.Stop(PreferredHost), Restart);
            if (name != FailoverReport.Default)
                continue;
            yield return Of(
                "planned move",
                router => ((HaActorsRouter)router).MoveVipTo(Segment.Hosts[1]),
                router => ((HaActorsRouter)router).MoveVipTo(PreferredHost));
            yield return Of(
                "drain",
                router => ((HaActorsRouter)router).Drain(PreferredHost),
                router => ((HaActorsRouter)router).Undrain(PreferredHost));
        }
    }

    private static void Restart(Router router)
    {
        // A killed keepalived or ucarp leaves the address behind, which an operator would also have to remove.
        Shell.Try("ip", "-n", LabNetwork.NamespaceOf(PreferredHost), "addr", "del", $"{Segment.Address}/24", "dev", "eth0");
        router.Start(PreferredHost);
    }

    private void Measure(IEnumerable<Series> contender, List<Trial> results)
    {
        var first = contender.First();
        LabNetwork.Remove();
        var servers = Segment.Create(hostsServe: !first.Contender.StartsWith("haactors", StringComparison.Ordinal));
        using var router = first.Make();
        using AddressOwnerMonitor monitor = new(Segment.Hosts, Segment.Address);
        foreach (var host in Segment.Hosts)
            router.Start(host);

        if (!SpinWait.SpinUntil(() => router.IsSettled, SettleTimeout))
            throw new BenchException($"{router.Name} did not start within {SettleTimeout.TotalSeconds} s");
        router.SetPreferredHost(PreferredHost);
        foreach (var series in contender)
        {
            for (var number = 1; number <= trials; number++)
            {
                WaitUntilStable(router, monitor);
                var watch = Stopwatch.StartNew();
                var lost = Trial.Run(
                    series.Loss,
                    router,
                    number,
                    monitor,
                    PreferredHost,
                    series.Loss == "SIGTERM" ? ShortConnectionLifetime : null,
                    () => series.Lose(router),
                    () => watch.Elapsed >= MinLossDuration && Segment.Hosts.Any(host => host != PreferredHost && monitor.HasAddress(host)));
                var successor = Segment.Hosts.FirstOrDefault(host => host != PreferredHost && monitor.HasAddress(host)) ?? Segment.Hosts[1];
                Record(lost, router.DescribeLastTakeover(successor));
                Record(
                    Trial.Run(
                        FailoverReport.RecoveryPrefix + series.Loss,
                        router,
                        number,
                        monitor,
                        successor,
                        null,
                        () => series.Restore(router),
                        () => monitor.FindOwner() == PreferredHost), "");
            }
        }

        foreach (var server in servers)
            server.Dispose();

        void Record(Trial trial, string takeoverEvent)
        {
            results.Add(trial);
            Console.Error.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"bench: {Stopwatch.GetElapsedTime(_start).TotalSeconds,5:0} s: {trial.Contender}, {trial.Loss}, {trial.Number} of "
                + $"{trials}: ping {trial.OutageMilliseconds(trial.Ping):0} ms, {trial.Ping.Lost} lost, "
                + $"connect {trial.OutageMilliseconds(trial.Connect):0} ms, "
                + $"{trial.Connect.Lost} lost ({trial.Accept.Lost} not accepted), stream {trial.OutageMilliseconds(trial.Stream):0} ms, "
                + $"{trial.Stream.Lost} broken; {trial.Length.TotalSeconds:0.0} s; load {LoadNow} {takeoverEvent}"));
        }
    }

    /// <summary>Waits until only the preferred host has had the address for a while and the others are ready to take over.</summary>
    private static void WaitUntilStable(Router router, AddressOwnerMonitor monitor)
    {
        var start = Stopwatch.GetTimestamp();
        (string? owner, var since) = (null, start);
        while (Stopwatch.GetElapsedTime(start) < SettleTimeout)
        {
            var now = monitor.FindOwner();
            if (now != owner)
                (owner, since) = (now, Stopwatch.GetTimestamp());
            if (owner == PreferredHost && Stopwatch.GetElapsedTime(since) > StableTime && router.IsSettled)
                return;
            Thread.Sleep(PollInterval);
        }

        throw new BenchException($"{router.Name} did not stabilize within {SettleTimeout.TotalSeconds} s: "
            + $"{string.Join(' ', Segment.Hosts.Where(monitor.HasAddress))} had the address at the end{router.Explanation}");
    }
}
