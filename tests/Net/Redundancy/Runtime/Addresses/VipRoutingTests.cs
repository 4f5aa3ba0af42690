using HaActors.Net.Link;
using HaActors.Net.Link.Routing;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Redundancy.Runtime.Addresses;

public sealed class VipRoutingTests
{
    private const string Plain = "default via 10.0.0.1", Sourced = "default via 10.0.0.1 src 10.0.0.100", Other = "10.9.0.0/24 dev eth1";

    private readonly FakeKernel _kernel = new();
    private readonly NodeProblems _problems = new(new ManualClock());
    private readonly List<string> _restored = [];
    private readonly VipRouting _routing;
    private List<string> _guarded = [];

    public VipRoutingTests()
    {
        var options = new RedundancyOptions { Problems = _problems };
        options.DriftEvents.Lost += drift => _restored.Add(drift.Description);
        _routing = new VipRouting(_kernel, options, items => _guarded = [.. items]);
    }

    private string[] Routes => [.. _kernel.Entries.Select(entry => entry.Text)];

    [Fact]
    public void Shared_route_stays_until_its_last_vip_has_left()
    {
        Own("a", Plain, Other);
        Own("b", Plain);

        Report("a", VipState.Backup);
        Assert.Equal([Plain], Routes);
        Report("b", VipState.Backup);
        Assert.Empty(Routes);
    }

    [Fact]
    public void Route_that_the_kernel_deletes_with_a_similar_one_is_added_again_at_once()
    {
        Own("a", Plain);

        Open("a", Sourced);

        Assert.Equal([Sourced], Routes);
    }

    [Fact]
    public void Deleted_route_returns_and_is_reported_once()
    {
        Own("a", Plain);
        _kernel.Entries.Clear();

        _routing.Check();
        _routing.Check();

        Assert.Equal([Plain], Routes);
        Assert.Equal([$"route {Plain} of VIP a"], _restored);
    }

    [Fact]
    public void Lasting_failure_is_a_warning_until_the_route_is_added()
    {
        _kernel.Error = "No such device";
        Own("a", Other);
        Assert.Empty(_problems.Current);

        _routing.Check();
        Assert.Equal($"cannot add the route {Other} of VIP a: No such device", Assert.Single(_problems.Current).Text);

        _kernel.Error = null;
        _routing.Check();
        Assert.Equal((0, 0), (_problems.Current.Length, _restored.Count));
    }

    [Fact]
    public void Backup_warns_until_it_has_the_name_of_a_table()
    {
        _kernel.TableError = TableNames.DescribeMissing("isp");
        Open("a", $"{Plain} table isp");
        Assert.EndsWith("of VIP a after a takeover: /etc/iproute2/rt_tables has no table isp", Assert.Single(_problems.Current).Text);

        _kernel.TableError = null;
        _routing.Check();
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Renamed_and_closing_owners_keep_their_routes_until_the_handover()
    {
        Own("a", Plain);

        _routing.Rename("a", "b");
        _routing.Close("b");
        Assert.Equal([Plain], Routes);

        Report("b", VipState.Initialize);
        Assert.Empty(Routes);
    }

    [Fact]
    public void Backup_removes_what_a_killed_process_has_left()
    {
        _kernel.Add(VipRoute.ParseWords(Plain));

        Open("a", Plain);

        Assert.Empty(Routes);
    }

    [Fact]
    public void Upgrade_removes_only_the_routes_that_the_new_program_lacks()
    {
        _routing.Inherit([$"route {Plain}", $"route {Other}"]);
        Own("a", Plain);
        _routing.EndInheritance();

        Assert.Equal([Other], _kernel.Removed);
        Assert.Equal([$"route {Plain}"], _routing.Export());
        Assert.Contains(CrashGuard.RoutingItem(VipRoute.ParseWords(Plain)), _guarded);
    }

    [Fact]
    public void Table_names_come_from_the_files_of_iproute2_and_keep_their_numbers()
    {
        using var files = new TempFiles();
        var file = files.Write("rt_tables", "# 7 isp\n100\tisp # first line\n0x10 hex\n");
        var names = new TableNames("/nonexistent", Path.GetDirectoryName(file)!);

        Assert.Equal("100 16 254 9 ", string.Join(' ', "isp hex main 9 other".Split(' ').Select(names.Find)));
        File.Delete(file);
        Assert.Equal(100u, names.Find("isp"));
    }

    private void Open(string name, params string[] routes) =>
        _routing.Open(LoopUnderTest.Vip(name) with { Routes = [.. routes.Select(VipRoute.ParseWords)] });

    private void Own(string name, params string[] routes)
    {
        Open(name, routes);
        Report(name, VipState.Master);
    }

    private void Report(string name, VipState state) => _routing.OnTransition(new VipTransition(name, default, state, 1, null, "", 0));

    /// <summary>Deletes as much as the kernel may.</summary>
    private sealed class FakeKernel : IKernelRouting
    {
        public HashSet<RoutingEntry> Entries { get; } = [];

        public List<string> Removed { get; } = [];

        public string? Error { get; set; }

        public string? TableError { get; set; }

        public void Refresh()
        {
        }

        public string? FindTableError(RoutingEntry entry) => TableError;

        public RoutingResult Add(RoutingEntry entry) => new(Error is null && Entries.Add(entry), Error);

        public void Remove(RoutingEntry entry)
        {
            Removed.Add(entry.Text);
            Entries.RemoveWhere(entry.MayMatch);
        }
    }
}
