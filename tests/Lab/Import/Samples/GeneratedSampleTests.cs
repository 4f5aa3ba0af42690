using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Tools;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Import.Samples;

/// <summary>
/// The promise of "safe to switch": unless the import warns that a section changes behaviour, HAProxy and the node respond
/// alike to every request. The exceptions are the documented differences in Cases/sample-differences.txt.
/// </summary>
[Trait("Tier", "Gate")]
public sealed partial class GeneratedSampleTests
{
    private const string Host = "a", HaproxyAddress = "127.0.0.2", NodeAddress = "127.0.0.3";

    // Both programs merge or omit the errors of some lines, so they are asked again about the remaining sections.
    private const int MaxRounds = 20;

    private static readonly string[] Common =
    [
        "defaults", "mode http", "timeout connect 20s", "timeout client 1m", "timeout server 1m",
        "backend app", SampleSetup.Server("a", SampleSetup.FirstServer),
        "backend one", "http-request return status 200 content-type text/plain string one",
        "backend two", "http-request return status 200 content-type text/plain string two",
    ];

    private static readonly string[] Servers =
    [
        "frontend servers", $"bind 127.0.0.1:{SampleSetup.FirstServer},127.0.0.1:{SampleSetup.SecondServer}",
        "http-request return status 200 content-type text/plain lf-string \"%[dst_port] %[req.fhdr(X-Value)]\"",
    ];

    [Fact]
    public void Section_without_a_warning_responds_as_in_HAProxy() => Run(SampleSetup.Draw, Compare);

    [Fact]
    public void Guard_without_a_warning_admits_the_same_clients_as_in_HAProxy() => Run(AccessSetup.Draw, (setup, _) =>
        from request in setup.ListRequests()
        let theirs = request.Send(HaproxyAddress, setup.Port)
        let ours = request.Send(NodeAddress, setup.Port)
        where theirs != ours
        select $"{setup}\n    {request} => HAProxy: {theirs}, the node: {ours}");

    private static void Run<T>(
        Func<int, Random, Func<string, string, string>, T> draw, Func<T, (Regex Section, Regex Request)[], IEnumerable<string>> compare)
        where T : IGeneratedSetup
    {
        Needs.Program("haproxy", "haproxy");
        using var node = new LabNode(Host, "10.77.0.11", Programs.Folder);
        using var hosts = LabFixture.Hosts((Host, "10.77.0.11/24"));
        var setups = TestSeeds.List("HA_SAMPLE_SEEDS", 2).Select(seed => new Random(seed))
            .SelectMany(random => Enumerable.Repeat(random, T.PerSeed))
            .Select((random, number) => draw(number, random, TwinProxies.Write)).ToList();
        var drawn = setups.Count;

        RemoveReported(setups, HaproxyError(), "haproxy", "-c", "-f");
        var (settings, warnings) = RemoveReported(setups, ChangedBehaviour(), Programs.Find("haactors"), "import", "--haproxy");
        Assert.True(setups.Count > drawn / 4, $"only {setups.Count} of {drawn} sections are safe");
        var control = TwinProxies.Write("control.cfg", string.Join('\n', [.. Format(setups, HaproxyAddress), .. Servers, ""]));
        var log = TwinProxies.PathOf("haproxy.log");
        using var haproxy = Shell.Start(log, "ip", "netns", "exec", LabNetwork.NamespaceOf(Host), "haproxy", "-f", control);
        // Each thread would have its own turn of the servers. Imported statistics are forwarded to the pages' address.
        new LabCluster(node).Start(settings, _ => "ha.node.threads = 1\nha.admin.http.bind = \"127.0.0.1:27099\"");

        var documented = ReadDocumentedDifferences(warnings);
        List<string> differences = [];
        NamespaceThread.Start(Host, () =>
        {
            Poll.Until(() => Send("127.0.0.1", SampleSetup.FirstServer, "/") != "closed", Poll.DefaultTimeout, () => File.ReadAllText(log));
            differences.AddRange(setups.SelectMany(setup => compare(setup, documented)));
        }).Join();
        Assert.True(differences.Count == 0, $"{differences.Count} differences:\n{string.Join('\n', differences)}");
    }

    private static IEnumerable<string> Format<T>(List<T> setups, string address)
        where T : IGeneratedSetup => Common.Concat(setups.SelectMany(setup => setup.Format(address)));

    /// <summary>Removes the sections whose lines or names a program reports. Returns its output for the others.</summary>
    private static (string Output, string Error) RemoveReported<T>(List<T> setups, Regex report, params string[] command)
        where T : IGeneratedSetup
    {
        for (var round = 0; ; round++)
        {
            var lines = Format(setups, NodeAddress).ToList();
            var (status, output, error) = Programs.RunIn(Host, [.. command, TwinProxies.Write("all.cfg", string.Join('\n', lines) + "\n")]);
            var reports = report.Matches(error);
            if (reports.Count == 0 && status == 0)
                return (output, error);
            var names = reports.SelectMany(match => match.Groups["line"].Captures)
                .Select(line => int.Parse(line.Value, CultureInfo.InvariantCulture))
                .Select(number => lines.Take(number).LastOrDefault(IsHead)?.Split(' ')[1])
                .Concat(reports.Select(match => match.Groups["name"].Value)).ToHashSet();
            var removed = setups.RemoveAll(setup => names.Contains($"s{setup.Number}"));
            Assert.True(removed > 0 && round < MaxRounds, error);
        }

        static bool IsHead(string line) => line.Split(' ')[0] is "listen" or "frontend";
    }

    /// <summary>An entry counts only while the manual or a warning of this import has its quotation.</summary>
    private static (Regex Section, Regex Request)[] ReadDocumentedDifferences(string warnings)
    {
        var manual = Path.Combine(Programs.Root(AppContext.BaseDirectory), "docs");
        var text = warnings + File.ReadAllText($"{manual}/migrate/haproxy.md") + File.ReadAllText($"{manual}/limits.md");
        return
        [
            .. from entry in File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Import", "Cases", "sample-differences.txt"))
                   .Where(line => line is not ("" or ['#', ..])).Chunk(3)
               where text.Contains(entry[0], StringComparison.Ordinal)
               select (new Regex(entry[1].Trim()), new Regex(entry[2].Trim())),
        ];
    }

    /// <summary>A table gets each request twice: the first shows whether its key is new, and the second whether it has one.</summary>
    private static IEnumerable<string> Compare(SampleSetup setup, (Regex Section, Regex Request)[] documented)
    {
        var exempt = Array.FindAll(documented, each => each.Section.IsMatch($"{setup}"));
        var requests = AwkwardRequests.For(setup.Carrier).Where(request => !exempt.Any(each => each.Request.IsMatch(request)));
        var differences =
            from request in requests.SelectMany(request => Enumerable.Repeat(request, setup.HasTable ? 2 : 1))
            let theirs = Send(HaproxyAddress, setup.Port, request)
            let ours = Send(NodeAddress, setup.Port, request)
            where theirs != ours
            select $"\n    {Abridge(request)} => HAProxy: {Abridge(theirs)}, the node: {Abridge(ours)}";
        // After a difference, the two tables have other entries.
        var shown = string.Concat(differences.Take(setup.HasTable ? 1 : 10));
        return shown.Length == 0 ? [] : [$"{setup}{shown}"];

        static string Abridge(string text) => text[..Math.Min(text.Length, 80)].Replace("\n", " | ");
    }

    /// <summary>Returns the body of a response with status 200, and otherwise the status.</summary>
    private static string Send(string address, int port, string request)
    {
        var lines = request.Split('\n');
        string[] host = request.Contains("\nHost:", StringComparison.Ordinal) ? [] : ["Host: a.test"];
        string[] head = [$"GET {lines[0]} HTTP/1.1", .. host, .. lines[1..], "X-Other: 203.0.113.1", "Connection: close", "", ""];
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.ReceiveTimeout = (int)Poll.DefaultTimeout.TotalMilliseconds;
        try
        {
            socket.Connect(IPAddress.Parse(address), port);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return "closed";
        }

        socket.Send(Encoding.Latin1.GetBytes(string.Join("\r\n", head)));
        using var reader = new StreamReader(new NetworkStream(socket), Encoding.Latin1);
        var response = reader.ReadToEnd();
        var status = response.Split(' ', 3).ElementAtOrDefault(1) ?? "no response";
        return status == "200" ? response.Split("\r\n\r\n", 2)[1] : status;
    }

    [GeneratedRegex(@"ALERT.*?(?:all\.cfg:(?<line>\d+)|'(?<name>s\d+)')")]
    private static partial Regex HaproxyError();

    [GeneratedRegex(@"all\.cfg:(?<line>\d+): \[changes behaviour\](?:.* Also at line (?:(?<line>\d+)(?:, )?)+)?")]
    private static partial Regex ChangedBehaviour();
}
