namespace HaActors.Import.Tests.Keepalived;

public sealed class HomeTests
{
    [Fact]
    public void Router_id_is_not_taken_for_a_host_name()
    {
        var import = ImportRun.Of($"global_defs {{\nrouter_id haproxy-a\n}}\n{Instance(1, "MASTER")}");

        Assert.Equal(Environment.MachineName, Assert.Single(import.AssertValid().Vips).Home);
    }

    [Fact]
    public void Backup_without_the_option_says_what_to_set()
    {
        var import = ImportRun.Of(Instance(1, "BACKUP"), home: null);

        Assert.Null(Assert.Single(import.AssertValid().Vips).Home);
        Assert.Matches(@"\[needs action\] .*--home HOSTNAME", Assert.Single(import.Warnings));
    }

    [Fact]
    public void Option_applies_to_the_instances_that_are_backups_here()
    {
        var services = ImportRun.Of(Instance(1, "BACKUP") + Instance(2, "MASTER"), home: "lb1").AssertValid();

        Assert.Equal(["lb1", Environment.MachineName], services.Vips.Select(vip => vip.Home));
        Assert.True(services.Placement.ReturnHome);
    }

    [Theory]
    [InlineData("MASTER", true)]
    [InlineData("BACKUP\nnopreempt", false)]
    public void Option_applies_to_all_instances_if_none_leaves_room_for_it(string state, bool returns)
    {
        var services = ImportRun.Of(Instance(1, state), home: "lb1").AssertValid();

        Assert.Equal(("lb1", returns), (services.Vips[0].Home, services.Placement.ReturnHome));
    }

    [Fact]
    public void Option_without_an_instance_is_refused() => Assert.Equal(1, ImportRun.Of("global_defs {\n}", home: "lb1").Status);

    private static string Instance(int id, string state) => $"vrrp_instance v{id} {{\nstate {state}\npriority 100\ninterface eth0\n"
        + $"virtual_router_id {id}\nvirtual_ipaddress {{ 10.0.10.10{id}/16 }}\n}}\n";
}
