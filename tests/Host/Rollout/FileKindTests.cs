using HaActors.Host.Revisions;

namespace HaActors.Host.Tests.Rollout;

/// <summary>Which files admit clients, and are therefore merged.</summary>
public sealed class FileKindTests : IDisposable
{
    private const string Site =
        "ha.frontends.sites-http.bind = \"10.77.0.11:18081\", ha.sites.\"a.test\" { to = \"10.0.0.21:80\", https = off";

    private readonly RolloutCluster _cluster = new(count: 1);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("deny unless { src -f FILE }", true)]
    [InlineData("deny if { path-beg /admin } !{ src -f FILE }", true)]
    [InlineData("deny if not ({ ssl-fc } or { hdr(x-key) -f FILE })", true)]
    [InlineData("allow if { src -f FILE }", true)]
    [InlineData("return 401 unless { query(key) -M -f FILE }", true)]
    [InlineData("deny unless { hdr(x-key),map(FILE) -m found }", true)]
    [InlineData("use_backend app if { src -f FILE }", true)]
    [InlineData("use-backend app if { host -f FILE }", false)]
    [InlineData("deny if { src -f FILE }", false)]
    [InlineData("deny if !({ ssl-fc }) { src -f FILE }", false)]
    [InlineData("deny unless !{ src -f FILE }", false)]
    [InlineData("deny unless { ssl_c_s_dn(CN) -f FILE }", true)]
    [InlineData("allow if { ssl-c-s-dn(OU,-1) -i -f FILE }", true)]
    [InlineData("deny if { ssl_c_s_dn -f FILE }", false)]
    [InlineData("return 503 if { src -f FILE }", false)]
    [InlineData("set-header X-Site %[path,map(FILE)]", false)]
    public Task List_in_a_rule_admits_by_its_action_and_negations(string rule, bool admits) =>
        AssertKindAsync($"ha.frontends.www.rules = [\"{rule}\"]", admits);

    [Theory]
    [InlineData("ha.frontends.www { acls.a = [\"src ::1\", \"src -f FILE\"], connection-rules = [\"reject unless a\"] }", true)]
    [InlineData("ha.frontend-defaults.acls.a = \"src -f FILE\", ha.frontends.www.rules = [\"deny if !a\"]", true)]
    [InlineData(Site + ", backend.acls.a = \"src -f FILE\", paths.\"/x\".rules = [\"deny unless a\"] }", true)]
    [InlineData(Site + ", backend.acls.a = \"src ::1\", rules = [\"allow if a\"] }, ha.frontends.www.acls.a = \"src -f FILE\"", false)]
    public Task List_in_an_acl_admits_by_the_rules_that_use_it(string keys, bool admits) => AssertKindAsync(keys, admits);

    [Theory]
    [InlineData("ha.frontends.www.rules = [\"set-header X-Bad 1 if { src -f FILE }\", \"deny if { src -f FILE }\"]", false)]
    [InlineData("ha.frontends.www.rules = [\"use-backend app if { src -f FILE }\"], ha.clients.banned = [\"FILE\"]", false)]
    [InlineData("ha.frontends.www.rules = [\"allow if { src -f FILE } { path /a }\", \"deny if { src -f FILE }\"]", true)]
    public Task Block_list_admits_only_by_a_rule_that_clearly_does(string keys, bool admits) => AssertKindAsync(keys, admits);

    [Theory]
    [InlineData("if", "deny if { var(txn.a) -m found }", false)]
    [InlineData("unless", "deny if { var(txn.a) -m found }", true)]
    [InlineData("if", "deny unless { var(txn.a) -m found }", true)]
    [InlineData("if", "deny if { var(txn.a) 0 }", true)]
    public Task List_that_sets_a_variable_admits_unless_that_clearly_blocks(string condition, string reader, bool admits) =>
        AssertKindAsync(
            $$"""ha.frontends.www { rules-see-changes = on, rules = ["set-var txn.a 1 {{condition}} { src -f FILE }", "{{reader}}"] }""",
            admits);

    [Theory]
    [InlineData("if", "deny", false)]
    [InlineData("if", "return 429", false)]
    [InlineData("unless", "deny", true)]
    [InlineData("if", "deny if { path /a }", true)]
    [InlineData("if", "return 200", true)]
    public Task List_that_selects_a_backend_admits_unless_that_refuses_everyone(string condition, string rule, bool admits) =>
        AssertKindAsync(
            $$"""
            ha.frontends.www.rules = ["use-backend other {{condition}} { src -f FILE }"]
            ha.backends.other { servers = ["10.0.0.21:80"], rules = ["{{rule}}"] }
            """,
            admits);

    [Fact]
    public Task List_of_trusted_proxies_admits() => AssertKindAsync("ha.clients.trusted-proxies = [\"FILE\"]", admits: true);

    private async Task AssertKindAsync(string keys, bool admits)
    {
        var file = _cluster.Files.Write("list", "10.0.0.1 #office");
        Assert.True((await _cluster.ApplyAsync(2, keys.Replace("FILE", file))).Ok);

        var follower = _cluster.Nodes[0].Agent.Follower;

        Assert.Equal(admits, follower.Store.Versions.FindManifest(follower.Running)!.Kinds[file].GrantsAccess());
    }
}
