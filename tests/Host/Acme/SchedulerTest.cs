using System.Net;
using HaActors.Actors.Acme;
using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;

namespace HaActors.Host.Tests.Acme;

/// <summary>A node with many certificates, a <see cref="SimulatedCa"/> and no disk.</summary>
public abstract class SchedulerTest : AcmeTest
{
    private Renewer _renewer;

    protected SchedulerTest()
    {
        Issuer = new SimulatedCa(Clock);
        Node = Node with
        {
            File = new AcmeStore(StateFile, Node.Table, Node.Problems, Node.Logger),
            Connect = Issuer.Connect,
            Resolve = (name, _) => Task.FromResult(Records(name)),
        };
        _renewer = new Renewer(Node);
    }

    private protected SimulatedCa Issuer { get; }

    protected Func<string, IPAddress[]> Records { get; set; } = _ => [];

    protected static string[] Domains(int count, string prefix = "site") => [.. Enumerable.Range(0, count).Select(i => $"{prefix}{i}.com")];

    protected static AcmeSettings For(string name) => new([name], FakeCa.Url) { HasRateLimits = true };

    protected AcmeRenewal RenewalOf(string name) => Node.Table.RenewalOf(For(name).Id);

    protected void Reload(params string[] names) => Reload(names.Select(For));

    protected void Reload(IEnumerable<AcmeSettings> certificates)
    {
        var frontend = Settings.Frontends[0];
        var tls = frontend.Tls! with { Certificates = [.. certificates.Select(CertificateFactory.CreatePlaceholder)] };
        Settings = Settings with { Frontends = [frontend with { Tls = tls }] };
        Node.Table.SetWantedCertificates([.. certificates.Select(each => each.Id)]);
    }

    /// <summary>Another node continues, with nothing but the replicated entries.</summary>
    protected void FailOver()
    {
        var table = new AcmeTable(Clock) { Peers = Node.Table.Peers };
        table.Merge(Node.Table.Entries);
        table.SetWantedCertificates(Node.Table.Wanted);
        Node = Node with { Node = Node.Node == "h1" ? "h2" : "h1", Table = table };
        _renewer = new Renewer(Node);
    }

    protected void Restart()
    {
        FailOver();
        _renewer.RequestRetry();
    }

    protected Task PassAsync(TimeSpan after = default)
    {
        Clock.Elapsed += after;
        return _renewer.RunAsync(Settings, default).WaitAsync(TimeSpan.FromMinutes(2));
    }

    protected async Task RunAsync(TimeSpan duration, TimeSpan step)
    {
        for (var end = Clock.Elapsed + duration; Clock.Elapsed < end;)
            await PassAsync(step);
    }
}
