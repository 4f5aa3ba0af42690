using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>What the check of a service's only server finds, from its result to the message. Times are seconds.</summary>
public sealed class CheckProblemTests
{
    private const string Database = "protocol = postgresql", Mail = "protocol = imaps";

    private static readonly ProbeResult Passed = new(ProbeCode.L7OK, "", default), Dead = new(ProbeCode.L4CON, "", default);
    private static readonly ProbeResult Full = new(ProbeCode.L7STS, "", default) { Refusal = new(RefusalKind.Full, "too many", false) };

    private readonly ManualClock _clock = new() { Start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero) };
    private StatusPipeline _node = null!;

    private IEnumerable<string> Labels => _node.Messages.Select(message => message.Label);

    [Fact]
    public void Database_that_is_mostly_full_warns_after_the_delay_until_it_admits_the_check()
    {
        Start(Database);
        Run(25, Full);
        Run(2, Passed);
        Assert.Equal(StatusLevel.Good, _node.Status.Findings[0].Level);

        Run(9, Full);
        Assert.Contains("x has too many clients on 10.0.0.31:5432", Assert.Single(_node.Messages).Title);
        Assert.Equal(["x"], _node.Messages[0].Entries[0].ListSites());
        Assert.Equal(EntryState.Up, _node.Status.Entries[0].State);

        Run(50, new(ProbeCode.L7ROLE, "replica", default));
        Assert.Equal(["WARNING", "RESOLVED"], Labels);
    }

    [Theory]
    [InlineData(Database, 20)]
    [InlineData($"{Database}, check.full-warning = off", 90)]
    public void Short_peaks_and_the_key_keep_a_full_database_quiet(string keys, int seconds)
    {
        Start(keys);

        for (var peak = 0; peak < 3; peak++)
        {
            Run(seconds, Full);
            Run(15, Passed);
        }

        Assert.Empty(_node.Messages);
    }

    [Theory]
    [InlineData(Mail, false, true)]
    [InlineData($"{Mail}, check.port = 8993", false, false)]
    [InlineData($"{Mail}, check.port = 8993", true, true)]
    [InlineData("protocol = imap, backend.tls { enabled = on, verify = none }", false, false)]
    [InlineData("protocol = imap, backend.tls { enabled = on, verify = none }", true, true)]
    public void Certificate_warns_if_the_check_verifies_it_or_clients_see_it(string keys, bool isVerified, bool warns)
    {
        Start(keys);

        Run(40, Passed with { Certificate = new(new(2027, 1, 5), IsExpiring: true, isVerified, HasSni: true) });

        Assert.Equal(warns ? ["WARNING"] : [], Labels);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Warning_about_a_certificate_outlasts_a_failed_check_and_ends_with_the_renewal(bool hasSni)
    {
        var certificate = new SeenCertificate(new(2026, 12, 31), IsExpiring: true, IsVerified: false, hasSni);
        Start(Mail);

        Run(40, Passed with { Certificate = certificate });
        Run(60, Dead);

        var message = Assert.Single(_node.Messages).Message;
        Assert.Contains("the certificate of x on 10.0.0.31:993 expired on 2026-12-31 00:00 UTC", message);
        Assert.Equal(!hasSni, message.Contains("may be a default certificate", StringComparison.Ordinal));
        Run(40, Passed with { Certificate = certificate with { IsExpiring = false } });
        Assert.Equal(["WARNING", "RESOLVED"], Labels);
    }

    [Fact]
    public void Missing_grant_warns_until_it_is_given()
    {
        Start("protocol = mysql");

        Run(40, Passed with { LacksGroupGrant = true });
        Run(40, Passed);

        Assert.Equal(["WARNING", "RESOLVED"], Labels);
        Assert.Contains("GRANT SELECT", _node.Messages[0].Message);
    }

    private void Start(string keys) => _node = new StatusPipeline(["x"], 1, new VirtualApplication(_clock), _clock)
    {
        Settings = TestConfig.ReadValid($$"""
            ha.node { name = h1, interface = eth0 }
            ha.services.x { to = ["10.0.0.31"], {{keys}} }
            """).Services,
    };

    private void Run(int seconds, ProbeResult result)
    {
        var backend = _node.Settings.Backends[0];
        var only = backend.Servers[0];
        var server = new HealthMessages.BackendServer(only.Name, only.Address, 100, HealthState.Up, result, default);
        for (; seconds > 0; seconds--, _clock.AdvanceSeconds(1))
            _node.Add(new([], [new BackendCounters(backend.Name, 0)]), [server]);
    }
}
