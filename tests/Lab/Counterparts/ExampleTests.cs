using System.Text.RegularExpressions;
using HaActors.Lab.Https;
using HaActors.Lab.Mail;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Lab.Tests.Manual;
using static HaActors.Lab.Tests.Counterparts.RecipeSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Sets up each of the README's examples as its comment says, and takes it through a crash, a return and maintenance.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class ExampleTests
{
    private const string Curl = "curl -fsS --max-time 30", PebbleProgram = "/usr/bin/pebble";
    private const string Pages = "ha.admin.http.bind = \"127.0.0.1:9000\"";

    [Fact]
    public void Mail_ring_serves_mail_with_TLS_and_webmail_on_every_address()
    {
        Require(MailServer.Postfix, MailServer.Dovecot, "/usr/lib/dovecot/pop3", "/usr/lib/dovecot/lmtp", PebbleProgram);
        using var site = new RecipeSite("h1", "h2", "h3");
        string[] vips = ["10.77.0.101", "10.77.0.102", "10.77.0.103"];
        Run("client", CreateMailCertificate);
        foreach (var node in site.Cluster.Nodes)
        {
            var server = new MailServer(node.Name);
            server.JoinRing(PathOf("mail.crt"), PathOf("mail.key"));
            server.Start();
            Write($"{node.Name}-web/index.html", $"{node.Name}:8443\n");
            Serve(node.Name, 8443, $$"""
                cd {{node.Name}}-web; exec python3 -c "import http.server as h, ssl
                server = h.ThreadingHTTPServer(('', 8443), h.SimpleHTTPRequestHandler)
                tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER); tls.load_cert_chain('../mail.crt', '../mail.key')
                server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False); server.serve_forever()"
                """);
        }

        var example = Adapt(Read("mail-ring"), "/var/lib/haactors/mail", PathOf("exported"));
        example = Adapt(
            example, "/usr/bin/systemctl, reload-or-restart, postfix, dovecot, nginx", $"/usr/bin/touch, {PathOf("notified")}");
        example = Adapt(example, "sni = mail.example.com", $"sni = mail.example.com, ca-file = \"{PathOf("mail.crt")}\"");
        StartAndInvite(site, $"{example}{StartCa(site, vips[0])}\n{Pages}");
        Write("message", "Subject: hello\r\n\r\nhello\r\n");

        Survive(site, vips, $$"""
            for vip in {{string.Join(' ', vips)}}; do
              mail="{{Curl}} --connect-to ::$vip:"
              for port in 25 587; do
                $mail smtp://mail.example.com:$port --mail-from a@example.net --mail-rcpt reader@example.com -T message
              done
              $mail --insecure smtps://mail.example.com --mail-from a@example.net --mail-rcpt reader@example.com -T message
              for scheme in imap imaps; do $mail --ssl-reqd -u reader:secret $scheme://mail.example.com/ | grep INBOX; done
              for scheme in pop3 pop3s; do $mail --ssl-reqd -u reader:secret $scheme://mail.example.com/1 | grep 'Subject: hello'; done
              $mail -L http://mail.example.com/ | grep 'h.:8443'
            done
            """);

        Run("client", "grep 'lmtp(reader).*saved mail' h?-mail/log");
        Run("client", "test -e notified; openssl x509 -noout -checkhost mail.example.com -in exported/combined.pem | grep 'does match'");
    }

    [Fact]
    public void Carp_pair_balances_HTTP_and_has_a_statistics_page()
    {
        Require("/usr/bin/tcpdump");
        using var site = new RecipeSite("h1", "h2");
        ServeWeb(8080);
        site.Node.Environment.Add("CARP_PASSWORD=secret");
        StartAndInvite(site, Read("two-node-carp"));

        Survive(site, [Vip], $"{Curl} 'http://{Vip}/?[1-20]' | sort -u | paste -sd' ' | grep 's1:8080 s2:8080'");

        Assert.Contains("CARPv2", Run("client", "timeout 60 tcpdump -c 1 -n -T carp -i eth0 ip proto 112"));
        Assert.Contains("10.77.0.22:8080", Run("h2", $"{Curl} http://127.0.0.1:9000/"));
    }

    [Fact]
    public void Pair_returns_its_address_home_and_mails_a_clean_stop()
    {
        Require("/usr/sbin/smtp-sink");
        using var site = new RecipeSite("h1", "h2");
        ServeWeb(8080);
        ServeMailRelay();
        StartAndInvite(site, $"{Read("two-node")}{Pages}");
        Assert.Same(site.Node, site.AwaitOwner(Vip));

        Assert.Equal(0, site.Node.Stop());
        AwaitSuccess("other", "cat inbox/*; grep -l 'h1 was stopped' inbox/* | xargs grep 'X-Rcpt-Args: <admin@example.com>'");
        Restart(site, site.Node);
        Survive(site, [Vip], $"{Curl} http://{Vip}/ | grep 's.:8080'");

        site.Cluster.Await("h1 has the address again", () => site.AwaitOwner(Vip) == site.Node);
    }

    [Fact]
    public void Cluster_balances_Postfix_with_the_address_of_the_client_and_routes_HTTP()
    {
        Require(MailServer.Postfix, MailServer.Dovecot, "/usr/sbin/smtp-sink");
        using var site = new RecipeSite("h1", "h2", "h3");
        ServeWeb(8080, 8081);
        ServeMailRelay();
        Write("cluster.conf", Read("cluster"));
        site.Cluster.CreateKey();
        foreach (var node in site.Cluster.Nodes)
        {
            new MailServer(node.Name).Start();
            node.Environment.Add($"STATS_LOGIN={node.Login = "admin:secret"}");
            Start(node, Read("node").Replace("h1", node.Name).Replace("10.77.0.11", node.Address) + LabCluster.SlowTimers);
        }

        Write("message", "Subject: hello\r\n\r\nhello\r\n");

        Survive(site, ["10.77.0.101", "10.77.0.102"], $"""
            for turn in 1 2 3; do {Curl} smtp://10.77.0.101 --mail-from a@example.net --mail-rcpt reader@example.com -T message; done
            {Curl} http://10.77.0.102/ | grep s1:8080
            {Curl} http://10.77.0.102/app/ | grep 's.:8081'
            """);

        Assert.All(site.Cluster.Nodes, node => Run("client", $"grep 'client=.*{ClientAddress}' {node.Name}-mail/log"));
        Assert.All(site.Node.ShowTable("lb").Where(row => row["backend"] == "smtp"), row => Assert.Contains("L7OK 220", row["check"]));
        Assert.Contains("401", Try("h1", $"{Curl} http://127.0.0.1:9000/").Error);
    }

    [Fact]
    public void All_nodes_serve_HTTPS_on_one_address()
    {
        Require(PebbleProgram);
        using var site = new RecipeSite("h1", "h2");
        ServeWeb(8080);
        Resolve("www.example.com", Vip);
        StartAndInvite(site, $"{Read("all-nodes")}{StartCa(site, Vip)}\n{Pages}");
        const string Sources = "for source in $(seq -f 10.77.0.%g 201 216); do";
        Run("client", $"{Sources} ip address add $source/24 dev eth0; done");
        var visits = $"{Sources} {Curl} --interface $source https://www.example.com/?visit | grep 's.:8080'; done";

        Survive(site, [Vip], visits);

        AwaitSuccess("client", $"""
            : >s1-8080.log; : >s2-8080.log
            {visits}
            grep '^10.77.0.11 .*visit' s?-8080.log; grep '^10.77.0.12 .*visit' s?-8080.log
            """);
    }

    private static string Read(string name) => File.ReadAllText(Path.Combine(HowToPage.Repository, "hocon", $"{name}.conf"));

    private static void ServeWeb(params int[] ports)
    {
        foreach (var port in ports)
        {
            ServePages("s1", port);
            ServePages("s2", port);
        }
    }

    private static void ServeMailRelay() =>
        Serve("other", 25, $"install -d -o nobody inbox; exec smtp-sink -u nobody -d {PathOf("inbox")}/ :25 10");

    /// <summary>Returns the setting that replaces Let's Encrypt.</summary>
    private static string StartCa(RecipeSite site, string vip)
    {
        var ca = new Pebble("other", OtherAddress, vip, TimeSpan.FromDays(90));
        File.Copy(ca.RootFile, PathOf("ca.pem"));
        Array.ForEach(site.Cluster.Nodes, node => node.Environment.Add($"no_proxy={OtherAddress}"));
        return ca.Config;
    }

    private static void StartAndInvite(RecipeSite site, string example)
    {
        // With revisions already on, the first invite need not replace the running program, which is slow on a busy machine.
        site.Cluster.CreateKey();
        Start(site.Node, $"{example}\nha.node.name = {site.Node.Name}\nha.admin.apply.enabled = on\n{LabCluster.SlowTimers}");
        foreach (var node in site.Cluster.Nodes[1..])
        {
            var invitation = Regex.Match(RunWithFile(site.Node, "invite"), @"join \S+ \S+").Value.Split(' ');
            node.UseStateFolder();
            RunWithFile(node, [.. invitation, "--name", node.Name]);
            Start(node, File.ReadAllText(node.Config));
            AwaitCluster(site);
        }
    }

    private static string RunWithFile(LabNode node, params string[] arguments) => Shell.Run(
        "ip",
        [
            "netns", "exec", LabNetwork.NamespaceOf(node.Name), "env", .. node.Environment, Programs.Find("haactors"), .. arguments,
            "--config", node.Config,
        ]);

    // The machines of a lab share one file system, so each needs its own socket.
    private static void Start(LabNode node, string settings)
    {
        node.UseStateFolder();
        File.WriteAllText(node.Config, $"{settings}\nha.admin.pbm.socket = \"{PathOf($"{node.Name}.pbm")}\"\n");
        node.Start();
        node.AwaitReady();
    }

    private static void Restart(RecipeSite site, LabNode node)
    {
        node.Start();
        node.AwaitReady();
        AwaitCluster(site);
    }

    private static void AwaitCluster(RecipeSite site) =>
        site.Cluster.Await("one cluster", () => LabSite.IsOneCluster(Array.FindAll(site.Cluster.Nodes, node => node.IsRunning)));

    /// <param name="use">A script that succeeds only if the client gets all that the example offers.</param>
    private static void Survive(RecipeSite site, string[] vips, string use)
    {
        AwaitCluster(site);
        AwaitSuccess("client", use);
        AwaitStatusWithout(site, "bad", "warning");

        var lost = site.AwaitOwner(vips[0]);
        LabNetwork.SetCable(lost.Name, plugged: false);
        lost.Kill();
        AwaitSuccess("client", use);

        LabNetwork.SetCable(lost.Name, plugged: true);
        Restart(site, lost);
        AwaitStatusWithout(site, "bad");
        AwaitSuccess("client", use);

        // From here on, no request may fail.
        var serviced = site.AwaitOwner(vips[0]);
        Run(serviced.Name, $"haactors node drain {serviced.Name} --wait");
        Run("client", use);
        Assert.Equal(0, serviced.Stop());
        Run("client", use);
        Restart(site, serviced);
        Run(serviced.Name, $"haactors node undrain {serviced.Name}");
        Run("client", use);
        AwaitStatusWithout(site, "bad");
        Array.ForEach(vips, vip => site.AwaitOwner(vip));
    }

    private static void AwaitStatusWithout(RecipeSite site, params string[] levels) => site.Cluster.Await(
        $"the status has no {string.Join(" or ", levels)}",
        () => site.Node.ShowTable("status") is [_, ..] rows && !rows.Any(row => levels.Contains(row["level"])),
        () => string.Join('\n', site.Node.ShowTable("status").Select(row => $"{row["level"]}: {row["text"]}")));
}
