using HaActors.Lab.Https;
using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Counterparts.RecipeSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Runs the manual's recipes for services and for tools on the nodes, with the programs that they name.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class ServiceRecipeTests
{
    private const string MainVip = $"ha.vips.main.addresses = [\"{Vip}/24\"]\n";

    [Fact]
    public void Mosquitto_subscriber_follows_the_publishers_to_the_backup_and_back()
    {
        Require("/usr/sbin/mosquitto", "/usr/bin/mosquitto_sub");
        using var site = new RecipeSite("lb1");
        Write("mosquitto.conf", "listener 1883\nallow_anonymous true\n");
        StartBroker("s1");
        StartBroker("s2");
        site.Start(ReadBlock("services", "hocon", "ha.services.mqtt"));
        Spawn("client", "subscriber", $"exec mosquitto_sub -h {site.Node.Address} -t news").Dispose();
        AwaitDelivery("first", "10.77.0.21");

        LabNative.Signal(Assert.Single(LabNetwork.ListProcesses("s1")), LabNative.SigKill);
        AwaitDelivery("crashed", "10.77.0.22");

        StartBroker("s1");
        AwaitDelivery("returned", "10.77.0.21");

        Run("lb1", "haactors lb set-server --backend mqtt --server 10.77.0.21:1883 --state maint");
        AwaitDelivery("maintenance", "10.77.0.22");

        static void StartBroker(string host) => Serve(host, 1883, "exec mosquitto -c mosquitto.conf");

        // The first message shows which broker has the subscriber, and the second that new clients get the same one.
        void AwaitDelivery(string text, string broker)
        {
            AwaitSuccess("other", $"mosquitto_pub -h {broker} -t news -m direct-{text}; grep direct-{text} subscriber.log");
            Run("other", $"mosquitto_pub -h {site.Node.Address} -t news -q 1 -m balanced-{text}");
            AwaitSuccess("other", $"grep balanced-{text} subscriber.log");
        }
    }

    [Fact]
    public void Kubernetes_API_passes_its_check_with_and_without_anonymous_access()
    {
        Require("kube-apiserver", "/usr/bin/etcd");
        using var site = new RecipeSite("lb1");
        Write("tokens.csv", "secret,ann,1,system:masters\n");
        Serve("other", 2379, $"""
            openssl genrsa -out accounts.key 2048
            exec etcd --listen-client-urls http://{OtherAddress}:2379 --advertise-client-urls http://{OtherAddress}:2379
            """);
        StartApiServer("s1", "10.77.0.21", allowsAnonymous: true);
        StartApiServer("s2", "10.77.0.22", allowsAnonymous: false);
        site.Start(ReadBlock("services", "hocon", "ha.services.api"));
        var request = $"curl -fsSk -H 'Authorization: Bearer secret' 'https://{site.Node.Address}:6443/api/v1/namespaces?limit=[1-4]'";

        CounterpartSite.Await("^up down down$", () => CounterpartSite.Column(site.Node, "lb", "state"));
        Assert.Contains("NamespaceList", Run("client", request));

        File.AppendAllText(site.Cluster.SharedConfig, "ha.services.api.check.expect-status = [200, 401]\n");
        Run("lb1", "haactors reload");
        CounterpartSite.Await("^up up down$", () => CounterpartSite.Column(site.Node, "lb", "state"));

        static void StartApiServer(string host, string address, bool allowsAnonymous) => Serve(host, 6443, $"""
            exec kube-apiserver --etcd-servers http://{OtherAddress}:2379 --advertise-address {address} --cert-dir {host}-certificates \
              --token-auth-file tokens.csv --authorization-mode RBAC --anonymous-auth={allowsAnonymous} \
              --service-account-issuer https://example.com --service-account-key-file accounts.key \
              --service-account-signing-key-file accounts.key
            """);
    }

    [Fact]
    public void Unbound_replies_from_the_VIP_which_leaves_a_node_whose_resolver_has_ended()
    {
        Require("/usr/sbin/unbound", "/usr/bin/dig");
        using var site = new RecipeSite("lb1", "lb2");
        foreach (var name in site.Cluster.Nodes.Select(node => node.Name))
        {
            Write($"{name}-unbound.conf", $"""
                server:
                  interface-automatic: yes
                  access-control: 10.77.0.0/24 allow
                  local-data: "who.test TXT {name}"
                  pidfile: "{PathOf($"{name}-unbound.pid")}"
                  username: ""
                  use-syslog: no

                """);
            Serve(name, 53, $"exec unbound -d -c {name}-unbound.conf");
        }

        site.Start(ReadBlock("services", "hocon", "ha.backends.pihole"));
        var owner = site.AwaitOwner("10.77.0.53");
        AwaitReply(owner);

        Run(owner.Name, $"kill $(cat {owner.Name}-unbound.pid)");

        AwaitReply(site.Cluster.Nodes.Single(node => node != owner));

        static void AwaitReply(LabNode from) =>
            AwaitSuccess("client", $"for mode in +notcp +tcp; do dig +short $mode @10.77.0.53 who.test TXT | grep {from.Name}; done");
    }

    [Fact]
    public void Fail2ban_bans_and_releases_a_client()
    {
        Require("/usr/bin/fail2ban-server");
        using var site = new RecipeSite("lb1");
        Write("logins.log", "");
        Write("fail2ban/action.d/haactors.conf", $"[Definition]\n{ReadBlock("rate-limits", "text", "actionban")}");
        Write("fail2ban/fail2ban.conf", $"""
            [Definition]
            logtarget = STDOUT
            socket = {PathOf("fail2ban.sock")}
            pidfile = {PathOf("fail2ban.pid")}
            dbfile = None

            """);
        Write("fail2ban/jail.conf", $"""
            [logins]
            enabled = true
            backend = polling
            logpath = {PathOf("logins.log")}
            failregex = failed login from <HOST>
            maxretry = 2
            action = haactors

            """);
        site.Start("ha.sites.\":80\".respond = welcome");
        Spawn("lb1", "fail2ban", "exec fail2ban-server -c $PWD/fail2ban -f start").Dispose();
        CounterpartSite.Await("Jail 'logins' started", () => CounterpartSite.LogOf("fail2ban"));
        var visit = $"curl -fsS --max-time 5 http://{site.Node.Address}/";
        Run("client", visit);

        Run("lb1", $"for attempt in 1 2; do echo \"$(date '+%F %T') failed login from {ClientAddress}\"; done >>logins.log");
        AwaitSuccess("client", $"cat fail2ban.log; if {visit}; then exit 1; fi");
        Run("other", visit);
        Assert.Contains("logins", Run("lb1", "haactors ban show"));

        Run("lb1", $"fail2ban-client -c $PWD/fail2ban unban {ClientAddress}");
        AwaitSuccess("client", visit);
    }

    [Fact]
    public void Certbot_moves_the_VIP_for_its_validation_and_its_renewal_needs_no_reload()
    {
        Require("/usr/bin/certbot", "/usr/bin/pebble");
        using var site = new RecipeSite("lb1", "lb2");
        // certbot gives up after two rejected nonces in a row.
        var ca = new Pebble("other", OtherAddress, Vip, TimeSpan.FromDays(90), badNonces: 0);
        File.Copy(ca.RootFile, PathOf("ca.pem"));
        Resolve("example.com", Vip);
        Write("bin/certbot", $"""
            #!/bin/sh
            REQUESTS_CA_BUNDLE={ca.CaFile} /usr/bin/certbot "$@" -n --server {ca.DirectoryUrl} --agree-tos -m ops@example.com \
              --config-dir {PathOf("letsencrypt")} --work-dir {PathOf("certbot-work")} --logs-dir {PathOf("certbot-logs")} \
              || (tail -n 100 {PathOf("certbot-logs/letsencrypt.log")}; exit 1)
            """);
        Run("lb1", "chmod +x bin/certbot; mkdir -p lb1-www/.well-known/acme-challenge lb2-www/.well-known/acme-challenge");
        // The nodes share one file system, so each gets its own folder for the challenges.
        site.Start(
            $"{MainVip}ha.sites.\"example.com\" {{ respond = welcome, https = off }}",
            node => $"ha.sites.\"example.com\".paths.\"/.well-known/acme-challenge\".root = \"{ChallengesOf(node)}\"");
        MoveAway();

        Run("lb1", Adapt(ReadBlock("existing-certificates", "sh", "certbot certonly"), "/var/www/certbot", PathOf("lb1-www")));
        var live = PathOf("letsencrypt/live/example.com/fullchain.pem");
        var shared = site.Cluster.SharedConfig;
        File.WriteAllText(shared, Adapt(File.ReadAllText(shared), "https = off", $"certificate = \"{live}\""));
        Array.ForEach(site.Cluster.Nodes, node => Run(node.Name, "haactors reload"));
        AwaitCertificate();

        MoveAway();
        var first = File.ReadAllText(live);
        Run("lb1", "certbot renew --force-renewal --no-random-sleep-on-renew");
        Assert.NotEqual(first, File.ReadAllText(live));
        AwaitCertificate();

        static string ChallengesOf(LabNode node) => PathOf($"{node.Name}-www/.well-known/acme-challenge");

        void MoveAway()
        {
            Run("lb2", "haactors vip move main lb2");
            site.Cluster.Await("lb2 has the VIP", () => site.AwaitOwner(Vip).Name == "lb2");
        }

        void AwaitCertificate() => AwaitSuccess("client", $"""
            curl -fsSL http://example.com/ | grep welcome
            openssl s_client -connect example.com:443 </dev/null | openssl x509 -noout -serial >served
            openssl x509 -noout -serial -in {live} | cmp - served
            """);
    }
}
