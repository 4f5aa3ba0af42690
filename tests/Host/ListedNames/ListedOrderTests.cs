using HaActors.Actors.Model;
using HaActors.Host.Acme;
using HaActors.Net.Certificates;
using HaActors.Net.Model.Tls;
using HaActors.Net.Status;
using HaActors.Tests.Shared;
using static System.TimeSpan;

namespace HaActors.Host.Tests.ListedNames;

public sealed class ListedOrderTests : NameTest
{
    private const string Name = "shop.org";

    private int Attempts => Issuer.Attempts.Count(name => name == Name);

    [Theory]
    [InlineData(Vip, "valid", "")]
    [InlineData("192.0.2.1", "valid", "")]
    [InlineData($"203.0.113.9 {Vip}", "valid", "")]
    [InlineData("198.51.100.1", "pending", "leads to 198.51.100.1")]
    [InlineData($"{Vip} 2001:db8::1", "pending", "leads to 2001:db8::1")]
    [InlineData("", "pending", "no DNS record")]
    [InlineData(null, "pending", "lookup has failed")]
    public async Task Name_is_ordered_only_if_its_DNS_leads_to_a_VIP_the_site_or_a_listed_address(string? dns, string state, string reason)
    {
        Configure("listed-names = [], listed-addresses = [\"203.0.113.0/24\"]");
        Records[Name] = dns?.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Add(Name);

        await SettleAsync();

        Assert.Equal((state, state == "valid" ? 1 : 0), (Show(Name).State, Attempts));
        Assert.Contains(reason, Show(Name).Reason);
        Assert.Empty(Node.Acme.Problems.Current);
    }

    [Fact]
    public async Task Pending_name_is_tried_again_within_five_minutes_and_immediately_if_it_is_added_again()
    {
        Records[Name] = Records["other.org"] = [];
        Add(Name, "other.org");
        for (var hour = 0; hour < 12; hour++)
            await SettleAsync(FromHours(1));
        Records.Clear();

        Add("other.org");
        await SettleAsync();
        Assert.Equal(("pending", "valid"), (Show(Name).State, Show("other.org").State));

        await SettleAsync(FromMinutes(5));
        Assert.Equal("valid", Show(Name).State);
    }

    [Theory]
    [InlineData(61)]
    [InlineData(91)]
    public async Task Failed_lookups_do_not_stop_a_renewal(int days)
    {
        Add(Name);
        await SettleAsync();
        Records[Name] = null;

        await SettleAsync(FromDays(days));

        Assert.Equal((2, "valid"), (Attempts, Show(Name).State));
    }

    [Fact]
    public async Task Customer_who_has_left_causes_no_warning_and_no_order_after_the_expiry()
    {
        Add(Name);
        await SettleAsync();
        Records[Name] = ["198.51.100.1"];
        Issuer.WithoutDns.Add(Name);

        await SettleAsync(FromDays(85));
        Assert.Equal("failing", Show(Name).State);
        Assert.Matches("leads to 198.51.100.1.*NXDOMAIN", Show(Name).Reason);
        Assert.Empty(Node.Acme.Problems.Current);

        var attempts = Attempts;
        await SettleAsync(FromDays(6));
        Assert.Equal(("pending", attempts), (Show(Name).State, Attempts));
    }

    [Fact]
    public async Task Renewals_that_fail_although_DNS_leads_here_cause_one_warning_near_the_expiry()
    {
        Add(Domains(3));
        await SettleAsync();
        Issuer.WithoutDns.UnionWith(Domains(3));
        await SettleAsync(FromDays(61));
        Assert.Empty(Node.Acme.Problems.Current);

        await SettleAsync(FromDays(20));
        var problem = Assert.Single(Node.Acme.Problems.Current);
        Assert.Equal((ProblemKind.ListedNames, ProblemSeverity.Warning), (problem.Kind, problem.Severity));

        Issuer.WithoutDns.Clear();
        Node.Acme.Table.RetryFailedOrders("h1");
        await SettleAsync();
        Assert.Empty(Node.Acme.Problems.Current);
    }

    [Fact]
    public async Task Many_names_stay_within_the_limits_and_leave_room_for_a_new_site()
    {
        Add([.. Enumerable.Range(0, 60).Select(i => $"c{i}.big.com"), .. Domains(320)]);
        await SettleAsync();
        Assert.InRange(Issuer.Attempts.Count, 280, 290);
        Assert.Contains(Node.Service.ListRows(Settings, null), row => row.State == "waiting" && row.Reason.Contains("300 new orders"));

        Configure(more: "ha.sites.\"www.big.com\".respond = 200");
        await SettleAsync();
        Assert.Contains("www.big.com", Issuer.Attempts);

        await SettleAsync(FromHours(3));
        Assert.All(Domains(320), name => Assert.Equal("valid", Show(name).State));
        Assert.Empty(Issuer.ExceededLimits);
    }

    [Fact]
    public async Task Renewals_go_first()
    {
        Add(Name);
        await SettleAsync();
        Add(Domains(30));
        Node.Service.Update(Settings);
        await Node.Service.RunAsync(Settings, default);
        Issuer.Attempts.Clear();

        await SettleAsync(FromDays(61));

        Assert.Equal([Site, Name], Issuer.Attempts[..2].Order(StringComparer.Ordinal));
        Assert.Equal(32, Issuer.Attempts.Count);
    }

    [Fact]
    public async Task Renewal_windows_of_listed_names_are_followed()
    {
        Add(Name);
        await SettleAsync();

        await SettleAsync(FromMinutes(10));

        Assert.NotNull(Assert.Single(Node.Acme.Table.ListedEntries.OfType<AcmeRenewal>()).SuggestedAt);
    }

    [Fact]
    public void Name_keeps_its_certificate_when_it_moves_between_a_site_and_a_list()
    {
        using var ca = new TestCa();
        var pem = Issue(ca, Name);
        Node.Acme.Table.Write(new AcmeCertificate("of-a-site", pem, Clock.GetUtcNow(), Clock.GetUtcNow().AddDays(1)), "h1");
        var other = Issue(ca, "other.org");
        Node.Acme.Table.Write(new AcmeCertificate("listed-1", other, Clock.GetUtcNow(), Clock.GetUtcNow().AddDays(1)), "h1");
        Configure(more: "ha.sites.\"other.org\".respond = 200");
        var live = new LiveCertificates();
        Add(Name, "other.org");

        Node.Service.Update(Settings);
        new AcmeInstaller(Node.Acme, live) { FindByName = Node.Service.FindCertificate }.Update(Settings);

        Assert.Equal(pem, Assert.Single(Node.Hosts.All).Certificate?.Pem);
        Assert.Contains(other, Settings.Frontends.SelectMany(each => each.Tls?.Certificates ?? []).Select(each => live.Resolve(each).Pem));
    }

    [Fact]
    public void Stored_certificate_is_served_after_a_restart_and_is_kept_apart_from_those_that_release_0_13_reads()
    {
        using var ca = new TestCa();
        var pem = Issue(ca, Name);
        Add(Name);
        Node.Service.Update(Settings);
        Node.Acme.File.Load();
        Node.Acme.Table.Merge([new AcmeCertificate("listed-1", pem, Clock.GetUtcNow(), Clock.GetUtcNow().AddDays(1))]);
        Node.Acme.File.Flush();

        Node = Start("h1");
        Node.Acme.File.Load();
        Node.Service.Update(Settings);

        Assert.Equal(pem, Node.Hosts.Find(Name)?.Certificate?.Pem);
        Assert.Empty(Directory.GetFiles(Path.Combine(Files.Folder, AcmeStore.FolderName)));
    }

    private static PemPair Issue(TestCa ca, string name)
    {
        var files = ca.Issue(name);
        return new PemPair(File.ReadAllText(files.Certificate), File.ReadAllText(files.Key));
    }
}
