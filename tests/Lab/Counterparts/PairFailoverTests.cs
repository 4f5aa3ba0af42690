using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>The manual's recipe for a pair, with pooled writers whose acknowledged writes are counted after each step.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class PairFailoverTests(ITestOutputHelper output) : IDisposable
{
    private const string Vip = "10.77.0.100";

    // The default max-loss, and one check.
    private static readonly TimeSpan LossLimit = TimeSpan.FromSeconds(2.5);

    private readonly LabCluster _cluster = LabCluster.Named(Programs.Folder, "a", "b");
    private readonly ConcurrentQueue<(int Number, long At)> _acknowledged = [];
    private readonly List<long> _crashes = [];
    private readonly List<Thread> _writers = [];
    private volatile bool _isWriting;
    private DatabasePair _pair = null!;
    private IDisposable? _hosts;
    private int _number;

    private LabNode Owner => _cluster.Nodes.First(node => node.IsRunning && LabNetwork.ReadAddresses(node.Name).Contains(Vip));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Patch_day_loses_no_write_and_a_crash_only_the_last_ones(bool isMariadb)
    {
        Start(new DatabasePair(isMariadb, usesGtids: true), _cluster.Nodes);
        StartWriters();

        RebootWriterWhileSpareAwaitsReconnection();
        for (var turn = 0; turn < 2; turn++)
            PatchWriter();
        foreach (var node in _cluster.Nodes)
        {
            node.Stop();
            StartAgain(node);
        }

        Assert.Equal(0, CountLost());

        for (var turn = 0; turn < 2; turn++)
            CrashServer(FindWriter());
        CrashServer(3 - FindWriter());
        for (var turn = 0; turn < 2; turn++)
            CrashOwner();
        StopWriters();
        output.WriteLine($"{CountLost()} of {_acknowledged.Count} acknowledged writes were lost");
    }

    [Theory]
    [InlineData(true, true, "idle")]
    [InlineData(true, true, "filters")]
    [InlineData(true, true, "local transaction")]
    [InlineData(true, false, "busy")]
    [InlineData(false, false, "busy")]
    public void Pair_fails_over_without_an_operator(bool isMariadb, bool usesGtids, string kind)
    {
        string[] options = kind == "filters" ? ["--replicate-ignore-table=shop.visits"] : [];
        Start(new DatabasePair(isMariadb, usesGtids, options), _cluster.Nodes[0]);
        if (kind == "filters")
            Assert.Empty(_pair.Sql(1, "INSERT INTO shop.visits VALUES ()"));
        if (kind == "local transaction")
            Assert.Empty(_pair.Sql(1, "STOP REPLICA IO_THREAD") + _pair.Sql(2, "INSERT INTO shop.visits VALUES ()"));
        if (kind == "busy")
            StartWriters();
        // The last position must be old enough to be required.
        Thread.Sleep(LossLimit);

        _crashes.Add(Stopwatch.GetTimestamp());
        _pair.Crash(1);

        Await("^2$", QueryWriter);
        CountLost();
    }

    public void Dispose()
    {
        StopWriters();
        _hosts?.Dispose();
        _cluster.Dispose();
        _pair?.Dispose();
    }

    private static string QueryWriter()
    {
        using var session = new MysqlSession("c", Vip);
        return session.Run("SELECT @@server_id");
    }

    private void Start(DatabasePair pair, params LabNode[] nodes)
    {
        _hosts = LabFixture.Hosts(_cluster, [("c", "10.77.0.50/24"), .. DatabasePair.Hosts]);
        _pair = pair;
        pair.Create();
        var guide = File.ReadAllText(Path.GetFullPath("../../docs/servers/databases.md", Programs.Folder));
        var recipe = Regex.Match(guide, @"ha\.services\.pair [^`]+").Value.Replace("10.0.0.", "10.77.0.");
        var shared = Write("pair.conf", $"""
            {recipe}
            ha.vips.main.addresses = ["{Vip}/24"]
            {(nodes.Length > 1 ? $"ha.cluster.seeds = {_cluster.Seeds}" : "")}
            """);
        foreach (var node in nodes)
        {
            node.UseStateFolder();
            node.WriteConfig(shared);
            node.Start();
        }

        Array.ForEach(nodes, node => node.AwaitReady());
        AwaitSpare();
    }

    private void StartWriters()
    {
        _isWriting = true;
        _writers.AddRange(Enumerable.Range(0, 3).Select(_ => new Thread(Insert)));
        _writers.ForEach(writer => writer.Start());

        void Insert()
        {
            using var session = new MysqlSession("c", Vip);
            for (; _isWriting; Thread.Sleep(50))
            {
                var number = Interlocked.Increment(ref _number);
                if (session.Run($"INSERT INTO shop.orders (number) VALUES ({number})").Length == 0)
                    _acknowledged.Enqueue((number, Stopwatch.GetTimestamp()));
            }
        }
    }

    private void StopWriters()
    {
        _isWriting = false;
        _writers.ForEach(writer => writer.Join());
    }

    private int FindWriter()
    {
        var target = _acknowledged.Count + 30;
        Poll.Until(() => !_isWriting || _acknowledged.Count >= target, Poll.DefaultTimeout, () => "acknowledged writes");
        var server = "";
        Await("^[12]$", () => server = QueryWriter());
        return int.Parse(server);
    }

    /// <summary>Returns how many acknowledged writes the writer lacks. Only those just before a crash may be among them.</summary>
    private int CountLost()
    {
        var writer = FindWriter();
        var acknowledged = _acknowledged.ToList();
        var stored = _pair.Sql(writer, "SELECT number FROM shop.orders").Split('\n').ToHashSet();
        var lost = acknowledged.FindAll(write => !stored.Contains($"{write.Number}"));
        Assert.All(lost, write => Assert.Contains(_crashes, crash => Stopwatch.GetElapsedTime(write.At, crash).Duration() < LossLimit));
        return lost.Count;
    }

    private void AwaitSpare()
    {
        foreach (var node in _cluster.Nodes.Where(node => node.IsRunning))
            Await("spare writer", () => Column(node, "lb", "check"));
    }

    private string RunCommand(params string[] arguments)
    {
        var (status, text, error) = Owner.Pbm(arguments);
        Assert.True(status == 0, text + error);
        return text + error;
    }

    private void RebootWriterWhileSpareAwaitsReconnection()
    {
        var writer = FindWriter();
        Assert.Empty(_pair.Sql(3 - writer, "STOP REPLICA IO_THREAD"));
        foreach (var node in _cluster.Nodes)
            Await("behind the last writer", () => Column(node, "lb", "check"));
        Await("cannot fail over", () => Owner.Pbm("status", "show").Output);
        Assert.Contains("cannot fail over", RunCommand("server", "drain", $"10.77.0.2{writer}"));
        RunCommand("server", "undrain", $"10.77.0.2{writer}");

        _pair.Stop(writer);
        Await("down", () => Column(Owner, "lb", "state"));
        Assert.StartsWith("ERROR", QueryWriter());
        _pair.Start(writer);

        Assert.Equal((writer, 0), (FindWriter(), CountLost()));
        Assert.Empty(_pair.Sql(3 - writer, "START REPLICA"));
        AwaitSpare();
    }

    private void PatchWriter()
    {
        var writer = FindWriter();
        Assert.DoesNotContain("takes down", RunCommand("server", "drain", $"10.77.0.2{writer}"));
        Assert.Equal((3 - writer, 0), (FindWriter(), CountLost()));
        _pair.Stop(writer);
        _pair.Start(writer);
        RunCommand("server", "undrain", $"10.77.0.2{writer}");
        AwaitSpare();
    }

    private void CrashServer(int server)
    {
        _crashes.Add(Stopwatch.GetTimestamp());
        _pair.Crash(server);
        Await("down", () => Column(Owner, "lb", "state"));
        Assert.Equal(3 - server, FindWriter());
        output.WriteLine($"crash of server {server}: {CountLost()} of {_acknowledged.Count} writes are missing");
        _pair.Start(server);
        AwaitSpare();
    }

    private void CrashOwner()
    {
        var (owner, lost) = (Owner, CountLost());
        LabNetwork.SetCable(owner.Name, plugged: false);
        owner.Kill();
        Assert.InRange(CountLost(), 0, lost);
        LabNetwork.SetCable(owner.Name, plugged: true);
        StartAgain(owner);
    }

    private void StartAgain(LabNode node)
    {
        node.Start();
        node.AwaitReady();
        Await("^up up$", () => Column(node, "node", "status"));
        AwaitSpare();
    }
}
