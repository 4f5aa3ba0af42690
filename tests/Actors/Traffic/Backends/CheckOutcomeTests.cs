using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>What check results do to new clients, to open sessions and to the status. Each step has the results of s1 and s2.</summary>
public sealed class CheckOutcomeTests : VirtualTimeTest
{
    private static readonly MailProbeSettings Mail = new(MailProtocol.Imap, "", TlsUse.None, null, null);
    private static readonly PostgresqlProbeSettings Database = new("", null) { Role = new(DatabaseRole.Primary, default) };
    private static readonly ProbeSettings Managed = Database with { Role = Database.Role with { Manager = new PatroniSettings(1, null) } };

    private string Pool => string.Join(' ', DataPlane.Pools["app"].Servers.Select(server => server.Name));

    private bool HasClosedFirst => DataPlane.KillRequests.Any(kill => kill.Which.Server == "s1");

    [Theory]
    [InlineData("unavailable replica", "s1", false)]
    [InlineData("denied replica", "", false)]
    [InlineData("down replica", "", false)]
    [InlineData("unavailable unavailable", "", false)]
    [InlineData("replica replica", "", true)]
    [InlineData("replaced down", "", true)]
    [InlineData("unavailable confirmed", "s2", true)]
    [InlineData("down confirmed", "s2", true)]
    public void Sessions_of_a_primary_end_only_on_proof(string step, string pool, bool areClosed)
    {
        Run(Managed, "confirmed replica", step);

        Assert.Equal((pool, areClosed), (Pool, HasClosedFirst));
    }

    [Theory]
    [InlineData("s1 s2", "rejected rejected")]
    [InlineData("s1", "rejected down")]
    [InlineData("s2", "rejected up")]
    [InlineData("s1 s2", "rejected rejected", "rising rising")]
    [InlineData("s1", "rejected down", "awaited awaited")]
    [InlineData("s2", "up up", "late up")]
    [InlineData("s1 s2", "up up", "late late")]
    public void Doubtful_mail_server_gets_clients_only_if_no_other_passes(string pool, params string[] steps)
    {
        Run(Mail, steps);

        Assert.Equal(pool, Pool);
    }

    [Theory]
    [InlineData("rejected rejected", "")]
    [InlineData("full full", "s1")]
    public void Refused_login_never_selects_a_primary(string step, string pool)
    {
        Run(Database, "up replica", step);

        Assert.Equal((pool, false), (Pool, HasClosedFirst));
    }

    [Theory]
    [InlineData("primary", "up replica", "primary", "s1")]
    [InlineData("replica", "up replica", "replica", "s1")]
    [InlineData("writable", "up replica", "writable", "s1")]
    [InlineData("replica", "up replica", "primary", "")]
    [InlineData("replica", "up replica", "writable", "")]
    [InlineData("primary", "up replica", "replica", "")]
    [InlineData("writable", "up replica", "replica", "")]
    [InlineData("none", "up up", "primary", "")]
    [InlineData("none", "up up", "replica", "")]
    public void Full_server_stays_in_service_across_a_reload_that_keeps_its_role(string before, string step, string after, string pool)
    {
        Run(WithRole(before), step, "full full").Tell(PoisonPill.Instance);
        Advance(Tick);

        Run(WithRole(after), "full full");

        Assert.Equal(pool, Pool);
    }

    [Theory]
    [InlineData("check s1: bad password.", "rejected rejected")]
    [InlineData("haactors lb set-server app s2 --state maint", "up replica", "down up", "up down")]
    public void Status_names_the_cause_or_the_way_out(string text, params string[] steps)
    {
        Run(Database, steps);

        Assert.Contains(text, Assert.Single(Services.Problems.Current).Text);
    }

    [Fact]
    public void Status_reports_a_peer_that_writes_to_another_primary()
    {
        var backend = Run(Managed, "confirmed replica");
        var health = new ClusterMessages.ServerHealth("s2", "up", "L7OK", "primary", 1, 1)
        {
            Address = Samples.Backend.Servers[1].Address,
            Marks = CheckMarks.Primary,
        };
        var snapshot = Snapshots.Of(2);

        backend.Tell(snapshot with { Health = snapshot.Health.With(new ClusterMessages.HealthReport("h2", 1, 1, "app", [health])) });

        Assert.Contains("this node to s1, and h2 to s2", Assert.Single(Services.Problems.Current).Text);
    }

    [Fact]
    public void Server_behind_a_lost_link_of_this_node_gets_no_keepalives()
    {
        Run(Mail, "unlinked down");

        Assert.Equal("s2", Assert.Single(DataPlane.Pools["app"].Unresponsive));
    }

    private static PostgresqlProbeSettings WithRole(string role) =>
        Database with { Role = role == "none" ? null : new(Enum.Parse<DatabaseRole>(role, ignoreCase: true), default) };

    private IActorRef Run(ProbeSettings probe, params string[] steps)
    {
        var settings = Samples.Backend with { Check = Samples.Check with { Probe = probe } };
        var backend = Start(BackendActor.Props(settings, Samples.Settings("h1", []).Node, Services.Traffic));
        foreach (var (index, found) in steps.SelectMany(step => step.Split(' ').Index()))
        {
            var (state, code) = found switch
            {
                "down" or "unlinked" => (HealthState.Down, ProbeCode.L4TOUT),
                "rejected" or "full" => (HealthState.Down, ProbeCode.L7STS),
                "awaited" => (HealthState.Down, ProbeCode.L7TOUT),
                "late" => (HealthState.GoingDown, ProbeCode.L7TOUT),
                "rising" => (HealthState.GoingUp, ProbeCode.L7OK),
                "replica" or "denied" or "replaced" => (HealthState.Standby, ProbeCode.L7ROLE),
                _ => (HealthState.Up, ProbeCode.L7OK),
            };
            var refusal = found == "full" ? RefusalKind.Full : RefusalKind.Account;
            var last = new ProbeResult(code, "", default)
            {
                Primary = code == ProbeCode.L7OK && probe.Role?.NeedsWrites == true ? new PrimaryClaim(1, default) : null,
                Manager = Enum.TryParse<ManagerOpinion>(found, ignoreCase: true, out var opinion) ? opinion : ManagerOpinion.None,
                Refusal = code == ProbeCode.L7STS ? new LoginRefusal(refusal, "bad password", HidesRole: probe.Role is not null) : null,
                Late = found == "awaited" ? LateResponse.Awaited : LateResponse.None,
                IsOwnLinkDown = found == "unlinked",
            };
            var result = new HealthMessages.ServerChecked("app", $"s{index + 1}", state, last, Clock.GetUtcNow());
            Services.Traffic.HealthStates.Set(settings.Servers[index], result);
            backend.Tell(result);
            Advance(Tick);
        }

        return backend;
    }
}
