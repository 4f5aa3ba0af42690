using System.Diagnostics;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using HaActors.Lab.Https;
using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Install;

/// <summary>Runs the commands of docs/migrate/switch-over.md as written, with Debian's keepalived and HAProxy under systemd.</summary>
[StartsFirst]
[Trait("Tier", "Release")]
public sealed class MigrationTests(ITestOutputHelper output) : IDisposable
{
    private const string Lb1 = "lb1", Lb2 = "lb2", Vip = "10.0.0.100", Shop = "shop.example.com";
    private const string OldFiles = "sha256sum /etc/keepalived/keepalived.conf /etc/haproxy/haproxy.cfg /etc/haproxy/certs/*";

    // Follows Debian's own file. Each machine is also a mail server, on its own address.
    private const string Proxies = $"""

        listen stats
            bind *:9000 ssl crt /etc/haproxy/certs/
            stats uri /
            stats auth admin:secret
            stats admin if TRUE
        listen shop
            bind *:443 ssl crt /etc/haproxy/certs/
            server s1 10.0.0.21:8080 check
        listen mail
            mode tcp
            option tcplog
            bind {Vip}:25
            option smtpchk HELO haproxy
            server m1 10.0.0.11:25 check
            server m2 10.0.0.12:25 check

        """;

    private const string MailServer = """
        use IO::Socket::INET;
        $SIG{PIPE} = $SIG{CHLD} = "IGNORE";
        my $server = IO::Socket::INET->new(LocalAddr => "$ARGV[0]:25", Listen => 9, ReuseAddr => 1) or die;
        while (my $client = $server->accept) {
            next if fork;
            print $client "220 ready\r\n";
            print $client (/^QUIT/ ? "221 bye\r\n" : "250 ok\r\n") while <$client>;
            exit;
        }
        """;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly string _guide = File.ReadAllText(Path.Combine(PackageBuild.Docs, "migrate", "switch-over.md"));
    private readonly TestCa _ca = new();
    private readonly Dictionary<string, DebianMachine> _machines = [];

    private HttpsClient Client => new("client", Shop, _ca.CaFile) { ReconnectsOnRequest = true };

    public void Dispose() => _ca.Dispose();

    [Fact]
    public void Pair_becomes_a_cluster_and_goes_back_and_only_moves_between_the_programs_end_connections()
    {
        LabFixture.Require();
        Assert.SkipUnless(Directory.Exists(PackageBuild.Tree), "needs a Debian tree: ./ha test release makes it if a mirror is reachable");
        var (deb, _) = PackageBuild.FindPackages();
        using var hosts = LabFixture.Hosts((Lb1, "10.0.0.11/24"), (Lb2, "10.0.0.12/24"), ("s1", "10.0.0.21/24"), ("client", "10.0.0.9/24"));
        Programs.Serve("s1", "s1", "10.0.0.21:8080");
        try
        {
            Install(Lb1, "10.0.0.11", "MASTER", 101, deb);
            Install(Lb2, "10.0.0.12", "BACKUP", 100, deb);
            AwaitService(Lb1);
            var before = Run(Lb1, OldFiles) + Run(Lb2, OldFiles);

            Migrate();
            UseCluster();
            GoBack();

            Assert.Equal(before, Run(Lb1, OldFiles) + Run(Lb2, OldFiles));
        }
        finally
        {
            foreach (var (host, machine) in _machines)
            {
                const string Diagnosis = "journalctl -u haactors -u keepalived -o cat | grep -v GET | tail -60; haactors status";
                output.WriteLine($"{host}:\n{machine.Try(Diagnosis).Output}");
                machine.Dispose();
            }
        }
    }

    private void Install(string host, string address, string state, int priority, string deb)
    {
        var machine = _machines[host] = DebianMachine.Boot(PackageBuild.Tree, host);
        machine.Copy(deb, "/srv");
        machine.Run("apt-get install --no-install-recommends keepalived haproxy; mkdir /etc/haproxy/certs");
        machine.Run("apt install /srv/haactors_*.deb");
        var issued = _ca.Issue(Shop);
        machine.Write("/etc/haproxy/certs/shop.pem", $"{File.ReadAllText(issued.Certificate)}\n{File.ReadAllText(issued.Key)}");
        machine.Write("/srv/proxies", Proxies);
        machine.Write("/srv/mail.pl", MailServer);
        machine.Write("/etc/keepalived/keepalived.conf", $$"""
            global_defs {
                router_id LVS_DEVEL
            }
            vrrp_script check_haproxy {
                script "/usr/bin/systemctl status haproxy"
                interval 2
                timeout 20
            }
            vrrp_instance VI_1 {
                state {{state}}
                interface eth0
                virtual_router_id 51
                priority {{priority}}
                advert_int 1
                authentication {
                    auth_type PASS
                    auth_pass 1111
                }
                virtual_ipaddress {
                    {{Vip}}
                }
                track_script {
                    check_haproxy
                }
            }

            """);
        machine.Run($"""
            echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind
            chmod 600 /etc/haproxy/certs/shop.pem
            cat /srv/proxies >>/etc/haproxy/haproxy.cfg
            systemd-run perl /srv/mail.pl {address}
            systemctl restart haproxy keepalived
            """);
    }

    private void Migrate()
    {
        Run(Lb2, "mkdir /srv/lb1");
        _machines[Lb2].Write("/srv/lb1/keepalived.conf", Run(Lb1, "cat /etc/keepalived/keepalived.conf"));
        _machines[Lb2].Write("/srv/lb1/haproxy.cfg", Run(Lb1, "cat /etc/haproxy/haproxy.cfg"));
        var advice = WithoutFailures(() => Run(Lb2, Step("Import")));
        Assert.All(Lines(Step("Switch the standby")), line => Assert.Contains($"  {line}\n", advice));

        var invitation = AcrossPrograms(Lb2, () => Run(Lb2, Step("Switch the standby")));
        Poll.Until(() => _machines[Lb2].Try("haactors status").Output.Contains("migration"), WaitTimeout, "status names the stage");
        var token = Regex.Match(invitation, @"(?m)^haactors join \S+ (\S+)$").Groups[1].Value;
        var check = Step("Join the other machine").Replace("TOKEN", token, StringComparison.Ordinal);
        // Each machine has its own certificate, and nothing else differs.
        var verdict = Run(Lb1, check);
        Assert.StartsWith("- /etc/haproxy/certs/shop.pem differs", Assert.Single(verdict.Split('\n'), line => line.StartsWith('-')));
        Assert.Contains("This machine can join.", verdict);
        var join = Step("Join the other machine", block: 1).Replace("TOKEN", token, StringComparison.Ordinal);
        Assert.All(Lines(join), line => Assert.Contains(line, invitation));

        WithoutFailures(() =>
        {
            Assert.Contains(Lines(join)[0], _machines[Lb1].Try(Lines(join)[1]).Output);
            Run(Lb1, join);
            Assert.Contains("masked", _machines[Lb1].Try("systemctl restart haproxy").Output);
            return AwaitGoodStatus();
        });
    }

    private void UseCluster()
    {
        _machines[Lb2].Write("/srv/line", "ha.backend-defaults.server-failover = on\n");
        WithoutFailures(() => Run(Lb2, $"export EDITOR='cat /srv/line >>'; exec </dev/null\n{Step("Use the cluster")}"));
        Assert.Contains("server-failover = on", Run(Lb1, "haactors config export"));

        AwaitGoodStatus();
        LabNetwork.SetCable(Lb1, plugged: false);
        Poll.Until(() => Owns(Lb2) && Client.FetchSerialNumber(Vip) is not null, WaitTimeout, "lb2 serves in place of lb1");
        LabNetwork.SetCable(Lb1, plugged: true);
        AwaitGoodStatus();
    }

    private void GoBack()
    {
        WithoutFailures(() => Run(Lb1, Step("Go back")));
        AwaitService(Lb2);
        // The move strands this connection, so the drain must outlast its timeout.
        using var stranded = ConnectToVip();
        Assert.Contains("lb2 is empty", AcrossPrograms(Lb1, () => Run(Lb2, Step("Go back", block: 1))));
        Run(Lb1, "systemctl stop haproxy");
        AwaitService(Lb2);
    }

    private string Step(string heading, int block = 0) =>
        Regex.Matches(_guide.Split($"\n## {heading}\n")[1], "(?ms)^```sh\n(.*?)^```$")[block].Groups[1].Value;

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static bool Owns(string host) =>
        Regex.IsMatch(Shell.Try("ip", "-n", LabNetwork.NamespaceOf(host), "address", "show", "eth0").Output, $" {Vip}/");

    private static TcpClient ConnectToVip()
    {
        TcpClient? client = null;
        NamespaceThread.Start("client", () => client = new TcpClient(AddressFamily.InterNetwork)).Join();
        client!.Connect(Vip, 443);
        return client;
    }

    private static string GreetingAtVip() =>
        Programs.RunIn("client", "timeout", "10", "bash", "-c", $"head -1 </dev/tcp/{Vip}/25").Output;

    private void AwaitService(string owner) => Poll.Until(
        () => Owns(owner) && !Owns(owner == Lb1 ? Lb2 : Lb1) && Client.FetchSerialNumber(Vip) is not null
            && GreetingAtVip().StartsWith("220", StringComparison.Ordinal),
        WaitTimeout,
        $"{owner} alone serves the VIP");

    private string AwaitGoodStatus()
    {
        foreach (var machine in _machines.Values)
            Poll.Until(() => machine.Try("haactors status --check").Status == 0, WaitTimeout, "the status is good");
        AwaitService(Lb1);
        var status = Run(Lb2, "haactors status");
        Assert.DoesNotContain("migration", status);
        return status;
    }

    /// <summary>Has one connection open at a time, so that the move can end at most one.</summary>
    private string AcrossPrograms(string owner, Func<string> step)
    {
        var move = Task.Run(() =>
        {
            var printed = step();
            AwaitService(owner);
            return printed;
        });
        var (connections, failures) = (0, 0);
        for (; !move.IsCompleted; Thread.Sleep(50))
        {
            connections++;
            failures += Client.FetchSerialNumber(Vip) is null ? 1 : 0;
        }

        output.WriteLine($"{failures} of {connections} connections failed");
        Assert.InRange(failures, 0, 1);
        return move.GetAwaiter().GetResult();
    }

    private string WithoutFailures(Func<string> step)
    {
        var printed = "";
        var (requests, failures) = Client.Load([Vip], () => printed = step());
        output.WriteLine($"{failures.Count} of {requests} requests failed");
        Assert.Empty(failures);
        return printed;
    }

    private string Run(string host, string commands)
    {
        var watch = Stopwatch.StartNew();
        var printed = _machines[host].Run(commands);
        output.WriteLine($"{host}$ {commands.Trim()}\n{printed}({watch.Elapsed.TotalSeconds:F0} s)");
        return printed;
    }
}
