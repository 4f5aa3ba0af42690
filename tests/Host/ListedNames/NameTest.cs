using System.Net;
using System.Net.Sockets;
using HaActors.Actors.Acme;
using HaActors.Actors.ListedNames;
using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Host.ListedNames;
using HaActors.Host.Tests.Acme;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.ListedNames;

/// <summary>Nodes that list names for app.com, with a <see cref="SimulatedCa"/>, a name server and a manual clock.</summary>
public abstract class NameTest : IDisposable
{
    private protected const string Site = "app.com", Vip = "10.77.0.100";

    protected NameTest()
    {
        Issuer = new SimulatedCa(Clock);
        Configure();
        Node = Start("h1");
    }

    private protected ManualClock Clock { get; } = new(DelayMode.Shortened) { Start = DateTimeOffset.UtcNow };

    private protected TempFiles Files { get; } = new();

    private protected SimulatedCa Issuer { get; }

    private protected NamingNode Node { get; set; }

    private protected NodeConfiguration Settings { get; private set; } = null!;

    /// <summary>The addresses of the names that do not lead to the VIP. Null makes the lookup fail.</summary>
    private protected Dictionary<string, string[]?> Records { get; } = new() { [Site] = ["192.0.2.1"] };

    public void Dispose()
    {
        Files.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static string[] Domains(int count) => [.. Enumerable.Range(0, count).Select(i => $"customer{i}.com")];

    private protected void Configure(string keys = "listed-names = []", string more = "") => Settings = TestConfig.ReadValid($$"""
        {{TestConfig.Node}}
        ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }
        ha.sites."{{Site}}" { respond = 200, {{keys}} }
        {{more}}
        """).Services;

    /// <summary>A new process, with the stored names of the previous one.</summary>
    private protected NamingNode Start(string name)
    {
        var problems = new NodeProblems(Clock);
        var table = new AcmeTable(Clock) { Peers = new AcmePeers([], TimeSpan.Zero, 0) };
        var store = new AcmeStore(Path.Combine(Files.Folder, AcmeStore.Name), table, problems, NullLogger.Instance);
        var context = new AcmeContext(name, table, store, problems, Clock, NullLogger.Instance)
        {
            Connect = Issuer.Connect,
            Resolve = Resolve,
        };
        var (names, hosts) = (new NameTable(Clock), new ListedHosts());
        var service = new NameService(context, names, hosts, Path.Combine(Files.Folder, $"{name}.json"), () => { });
        return new NamingNode(context, names, hosts, service, new Renewer(context));
    }

    private protected void Add(params string[] names) => Node.Table.Write(Site, names, isRemoved: false, ListedName.Command);

    private protected NameRow Show(string name) => Assert.Single(Node.Service.ListRows(Settings, name));

    /// <summary>Makes passes until nothing more happens at this time.</summary>
    private protected async Task SettleAsync(TimeSpan after = default)
    {
        Clock.Elapsed += after;
        for (var idle = 0; idle < 3;)
        {
            var attempts = Issuer.Attempts.Count;
            await PassAsync();
            idle = attempts == Issuer.Attempts.Count ? idle + 1 : 0;
        }
    }

    private async Task PassAsync()
    {
        var due = Node.Service.Update(Settings);
        await Node.Service.RunAsync(Settings, default).WaitAsync(TimeSpan.FromMinutes(2));
        await Node.Renewer.RunAsync(Settings, default, due).WaitAsync(TimeSpan.FromMinutes(2));
    }

    private Task<IPAddress[]> Resolve(string name, CancellationToken cancel) => Records.GetValueOrDefault(name.TrimEnd('.'), [Vip]) switch
    {
        null => throw new SocketException((int)SocketError.TryAgain),
        [] => throw new SocketException((int)SocketError.HostNotFound),
        var addresses => Task.FromResult(addresses.Select(IPAddress.Parse).ToArray()),
    };

    private protected sealed record NamingNode(AcmeContext Acme, NameTable Table, ListedHosts Hosts, NameService Service, Renewer Renewer)
    {
        public string Served => string.Join(' ', Hosts.All.Select(host => host.Name).Order(StringComparer.Ordinal));
    }
}
