using System.Net;
using HaActors.Actors.Acme;
using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Acme;

/// <summary>The ACME client of a node, with a fake CA and a clock that the test advances.</summary>
public abstract class AcmeTest : CommandTest
{
    protected AcmeTest()
    {
        Ca = new FakeCa(Clock);
        Node = Start("h1");
    }

    // The millisecond at which a certificate is stored selects its time in the CA's renewal window. This one selects the middle.
    private protected ManualClock Clock { get; } = new(DelayMode.Shortened)
    {
        Start = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds()).AddMilliseconds(-500),
    };

    private protected FakeCa Ca { get; }

    private protected AcmeContext Node { get; set; }

    protected NodeConfiguration Settings { get; set; } = Configure("");

    protected string Id => AcmeSettings.ListAll(Settings).Single().Id;

    protected AcmeCertificate? Issued => Node.Table.Find<AcmeCertificate>(Id);

    protected string StateFile => Path.Combine(Files.Folder, AcmeStore.Name);

    protected string RecordFolder => Path.Combine(Files.Folder, AcmeStore.FolderName);

    protected string RecordFile => Path.Combine(RecordFolder, $"{Id}.json");

    protected static NodeConfiguration Configure(string keys, string names = FakeCa.Name) => TestConfig.ReadValid($$"""
        {{TestConfig.Node}}
        ha.frontends.www { bind = "*:443", mode = http, tls.acme { names = [{{names}}], directory = "{{FakeCa.Url}}/directory" } }
        ha.frontends.www.tls.acme { {{keys}} }
        ha.frontends.plain { bind = "*:80", mode = http }
        """).Services;

    /// <summary>A new process with the state file of the previous one.</summary>
    private protected AcmeContext Start(string name)
    {
        var problems = new NodeProblems(Clock);
        var table = new AcmeTable(Clock) { Peers = new AcmePeers([], TimeSpan.Zero, 0) };
        var file = new AcmeStore(StateFile, table, problems, NullLogger.Instance);
        file.Load();
        return new AcmeContext(name, table, file, problems, Clock, NullLogger.Instance)
        {
            CreateHandler = _ => Ca,
            Resolve = (_, _) => Task.FromResult<IPAddress[]>([]),
        };
    }

    protected Task RenewAsync(TimeSpan after = default, CancellationToken cancel = default)
    {
        Clock.Elapsed += after;
        return new Renewer(Node).RunAsync(Settings, cancel).WaitAsync(TimeSpan.FromMinutes(2), CancellationToken.None);
    }
}
