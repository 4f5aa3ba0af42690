using System.Text.RegularExpressions;
using HaActors.Lab.Mail;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Counterparts;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Counterparts.RecipeSite;

namespace HaActors.Lab.Tests.Site;

/// <summary>The guide's example for shared storage on three nodes, with real Dovecots and a real Postfix.</summary>
[StartsFirst]
public sealed class MailUserTests
{
    private const string Guide = "mail-users";
    private const string Certificate = "certificate = \"/etc/haactors/fullchain.pem\"";

    private static readonly string[] Users = [.. Enumerable.Range(1, 8).Select(number => $"user{number}")];

    private readonly HashSet<string> _running = [];

    [Theory]
    [InlineData("to")]
    [InlineData("to-nodes")]
    public void No_user_is_on_two_servers_through_a_drain_and_a_power_loss(string key)
    {
        Require(MailServer.Postfix, "/usr/lib/dovecot/imap", "/usr/lib/dovecot/pop3", "/usr/lib/dovecot/lmtp");
        using var site = new RecipeSite("h1", "h2", "h3");
        var nodes = site.Cluster.Nodes;
        var addresses = key == "to"
            ? new() { ["s1"] = "10.77.0.21", ["s2"] = "10.77.0.22", ["other"] = OtherAddress }
            : nodes.ToDictionary(node => node.Name, node => node.Address);
        Run("client", $"install -d -o nobody homes; {CreateMailCertificate}");
        addresses.Keys.ToList().ForEach(StartDovecot);
        Array.ForEach(nodes, node => node.UseStateFolder());
        site.Start(ReadSettings(key));
        StartPostfix();
        using var sessions = new UserSessions(Users, [.. nodes.Select(node => node.Address)]);
        var homes = AwaitSessions(sessions, nodes, _ => true);
        Assert.Equal(3, homes.Values.Distinct().Count());
        Assert.All(Users, user => Assert.Contains(addresses[homes[user]], Run("h2", $"haactors lb user {user}")));

        var drained = homes["user1"];
        var moved = Users.Count(user => homes[user] == drained) * nodes.Length;
        Assert.Contains($"Closed {moved} mail sessions", Run("h2", $"haactors server drain {addresses[drained]}"));
        AwaitSessions(sessions, nodes, places => !places.ContainsValue(drained));
        Run("h3", $"haactors server undrain {addresses[drained]}");
        AwaitSessions(sessions, nodes, places => Users.All(user => places[user] == homes[user]));
        Assert.Equal((Users.Length * nodes.Length) + (2 * moved), sessions.Logins);

        // The first node decides on the placement, and owns the VIP to which Postfix delivers.
        var failed = addresses.Keys.First();
        string[] machines = [.. new[] { "h1", failed }.Distinct()];
        Array.ForEach(machines, CutPower);
        var refuges = AwaitSessions(sessions, nodes[1..], _ => true);
        Assert.All(Users.Where(user => homes[user] != failed), user => Assert.Equal(homes[user], refuges[user]));
        AssertDeliveries(refuges);

        Array.ForEach(machines, machine => LabNetwork.SetCable(machine, plugged: true));
        StartDovecot(failed);
        nodes[0].Start();
        AwaitSessions(sessions, nodes, places => Users.All(user => places[user] == homes[user]));
        Assert.DoesNotContain("mail-placement", Run("h1", "haactors status -o json || true"));
    }

    private static string ReadSettings(string key)
    {
        var services = Adapt(ReadBlock(Guide, "hocon", "storage = shared"), Certificate, "login.allow-plaintext = on")
            .Replace("sni =", $"ca-file = \"{PathOf("mail.crt")}\", sni =").Replace("10.77.0.23", OtherAddress);
        var onNodes = Regex.Replace(services, @"to = \[.*:(\d+)""\]", "to-nodes = $1");
        return $"""
            {(key == "to" ? services : Regex.Replace(onNodes, @"to = \[.*\]", "to-nodes = 10024"))}
            ha.vips.mail.home = h1
            ha.check-defaults.timeout = 5s
            """;
    }

    private static void StartPostfix()
    {
        Run("client", "install -d postfix/queue && install -d -o postfix postfix/data");
        Write("postfix/main.cf", $"""
            compatibility_level = 3.6
            queue_directory = {PathOf("postfix/queue")}
            data_directory = {PathOf("postfix/data")}
            maillog_file = /dev/stdout
            myhostname = mx.example.net
            inet_protocols = ipv4
            mydestination =
            alias_maps =
            smtpd_peername_lookup = no
            virtual_mailbox_domains = example.com
            {ReadBlock(Guide, "ini", "virtual_transport")}

            """);
        Write("postfix/master.cf", """
            25 inet n - n - - smtpd
            cleanup unix n - n - 0 cleanup
            qmgr unix n - n 300 1 qmgr
            rewrite unix - - n - - trivial-rewrite
            proxymap unix - - n - - proxymap
            anvil unix - - n - 1 anvil
            scache unix - - n - 1 scache
            defer unix - - n - 0 bounce
            bounce unix - - n - 0 bounce
            lmtp unix - - n - - lmtp
            postlog unix-dgram n - n - 1 postlogd

            """);
        Serve("client", 25, $"exec postfix -c {PathOf("postfix")} start-fg");
    }

    private static void AssertDeliveries(Dictionary<string, string> places)
    {
        Write("message", "Subject: hello\r\n\r\nhello\r\n");
        var recipients = string.Concat(Users.Select(user => $" --mail-rcpt {user.ToUpperInvariant()}+news@example.com"));
        Run("client", $"curl -fsS --max-time 60 --mail-from ann@example.net{recipients} -T message smtp://127.0.0.1");

        foreach (var user in Users)
            Poll.Until(() => IsDelivered(user), Poll.DefaultTimeout, () => $"the mail for {user}: {CounterpartSite.LogOf("client-25")}");

        bool IsDelivered(string user) =>
            Regex.IsMatch(File.ReadAllText(PathOf($"{places[user]}-10993.log")), $@"lmtp\({user}@example.com\).*saved mail");
    }

    private void CutPower(string machine)
    {
        _running.Remove(machine);
        LabNetwork.SetCable(machine, plugged: false);
        foreach (var process in LabNetwork.ListProcesses(machine))
            LabNative.Signal(process, LabNative.SigKill);
        Shell.Try("ip", "-n", LabNetwork.NamespaceOf(machine), "addr", "flush", "to", Vip);
    }

    /// <summary>Returns the server of each user once all sessions are open. Fails as soon as <c>doveadm who</c> shows two.</summary>
    private Dictionary<string, string> AwaitSessions(UserSessions sessions, LabNode[] nodes, Predicate<Dictionary<string, string>> isDone)
    {
        Dictionary<string, string> places = [];
        Poll.Until(HasSettled, TimeSpan.FromMinutes(4), () => $"all sessions are in place: {string.Join(' ', places)}");
        return places;

        bool HasSettled()
        {
            Thread.Sleep(500);
            // The servers are asked one after the other, so only what two rounds both show was there at one moment.
            var byUser = ListSessions().Intersect(ListSessions()).ToLookup(session => session.User, session => session.Server);
            Assert.All(byUser, servers => Assert.Single(servers));
            places = byUser.ToDictionary(servers => servers.Key, servers => servers.First());
            return places.Count == Users.Length && nodes.All(node => sessions.CountOpen(node.Address) == Users.Length) && isDone(places);
        }
    }

    private List<(string User, string Server)> ListSessions() =>
    [
        .. from server in _running
           from Match user in Regex.Matches(Shell.Run("doveadm", "-c", PathOf($"{server}-dovecot.conf"), "who"), @"(?m)^user\d+")
           select (user.Value, server),
    ];

    private void StartDovecot(string machine)
    {
        Write($"{machine}-dovecot.conf", $$"""
            base_dir = {{PathOf($"{machine}-run")}}
            state_dir = {{PathOf($"{machine}-dovecot")}}
            log_path = /dev/stderr
            listen = *
            protocols = imap pop3 lmtp
            ssl = required
            ssl_cert = <{{PathOf("mail.crt")}}
            ssl_key = <{{PathOf("mail.key")}}
            auth_default_realm = example.com
            haproxy_trusted_networks = 10.77.0.8/29
            mail_location = maildir:~/Maildir
            passdb {
              driver = static
              args = password=secret
            }
            userdb {
              driver = static
              args = uid=65534 gid=65534 home={{PathOf("homes")}}/%u allow_all_users=yes
            }
            {{Listen("imap-login", "imap", "port = 0")}}
            {{Listen("pop3-login", "pop3", "port = 0")}}
            {{Listen("imap-login", "imaps", "port = 10993\n  haproxy = yes")}}
            {{Listen("pop3-login", "pop3s", "port = 10995\n  haproxy = yes")}}
            {{Listen("lmtp", "lmtp", machine.StartsWith('h') ? "port = 10024" : "port = 24")}}

            """);
        // A reboot clears the folder with the process ID.
        Serve(machine, 10993, $"rm -rf {machine}-run; exec dovecot -F -c {machine}-dovecot.conf");
        _running.Add(machine);

        static string Listen(string service, string name, string settings) =>
            $"service {service} {{\n service_count = 0\n inet_listener {name} {{\n  {settings}\n }}\n}}";
    }
}
