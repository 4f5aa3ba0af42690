using HaActors.Lab.Network;
using static HaActors.Lab.Tests.Counterparts.RecipeSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Runs the recipes of docs/servers/several-ports.md with vsftpd, FreeRADIUS and coturn.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class SeveralPortsRecipeTests
{
    private const string Page = "several-ports";

    [Fact]
    public void Vsftpd_login_keeps_transferring_after_a_move_of_the_VIP()
    {
        Require("/usr/sbin/vsftpd", "/usr/bin/lftp");
        using var site = new RecipeSite("lb1", "lb2");
        Run("s1", "mkdir files empty; head -c 3000000 /dev/urandom >files/data");
        Run("s1", "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ftp -out ftp.pem -keyout ftp.key");
        var recipe = ReadBlock(Page, "text", "pasv_address")
            .Replace("/etc/ssl/certs/ftp.pem", PathOf("ftp.pem")).Replace("/etc/ssl/private/ftp.key", PathOf("ftp.key"));
        Write("vsftpd.conf", $"""
            listen=YES
            anonymous_enable=YES
            anon_root={PathOf("files")}
            ftp_username=daemon
            secure_chroot_dir={PathOf("empty")}
            seccomp_sandbox=NO
            allow_anon_ssl=YES
            force_anon_logins_ssl=YES
            force_anon_data_ssl=YES
            {recipe}
            """);
        Serve("s1", 21, "exec vsftpd vsftpd.conf");
        Serve("s2", 21, "exec vsftpd vsftpd.conf");
        site.Start($"ha.vips.main.addresses = [\"{Vip}/24\"]\n" + ReadBlock(Page, "hocon", "ha.services.ftp"));
        var owner = site.AwaitOwner(Vip);
        var next = site.Cluster.Nodes.Single(node => node != owner);
        Run("client", $"for turn in 1 2 3 4; do curl -fksS --ssl-reqd --disable-epsv ftp://{Vip}/data | cmp - files/data; done");
        Assert.Contains("530", Run("client", $"curl -sS ftp://{Vip}/data 2>&1 || true"));

        // Without retries, lftp cannot hide a lost login.
        Spawn("client", "lftp", $"""
            exec lftp -c 'set cmd:fail-exit yes; set net:max-retries 1; set ssl:verify-certificate no
            open -u ftp,secret {Vip}; get data -o before
            !while test ! -e moved; do sleep 0.2; done
            get data -o after'
            """).Dispose();
        AwaitSuccess("client", "cat lftp.log; cmp before files/data");
        Run(next.Name, $"haactors vip move main {next.Name}");
        site.Cluster.Await("the VIP has moved", () => site.AwaitOwner(Vip) == next);
        Write("moved", "");

        AwaitSuccess("client", "cat lftp.log; cmp after files/data");
    }

    [Fact]
    public void FreeRadius_gets_the_login_and_the_accounting_of_a_client_on_one_server_until_that_ends()
    {
        Require("/usr/sbin/freeradius", "/usr/bin/radclient");
        using var site = new RecipeSite("lb1");
        foreach (var host in new[] { "s1", "s2" })
        {
            Write($"{host}/radiusd.conf", $$"""
                libdir = /usr/lib/freeradius
                pidfile = {{PathOf($"{host}/pid")}}
                client node {
                  ipaddr = {{site.Node.Address}}
                  secret = secret
                }
                modules {
                  always ok {
                    rcode = ok
                  }
                }
                server default {
                  listen {
                    type = auth
                    ipaddr = *
                    port = 1812
                  }
                  listen {
                    type = acct
                    ipaddr = *
                    port = 1813
                  }
                  authorize {
                    update {
                      control:Auth-Type := Accept
                      reply:Reply-Message := "from-{{host}}"
                    }
                  }
                  accounting {
                    ok
                  }
                }

                """);
            Spawn(host, host, $"echo $$ >{host}/pid; exec stdbuf -oL freeradius -X -d $PWD/{host}").Dispose();
            CounterpartSite.Await("Ready to process requests", () => CounterpartSite.LogOf(host));
        }

        site.Start(ReadBlock(Page, "hocon", "ha.services.radius"));
        site.AwaitOwner(Vip);
        const string LogIn = $"echo 'User-Name=ann,User-Password=x,Message-Authenticator=0' | radclient -x {Vip} auth secret";
        var (used, spare) = Run("client", LogIn).Contains("from-s1", StringComparison.Ordinal) ? ("s1", "s2") : ("s2", "s1");
        Run("client", $"for turn in 1 2 3 4; do echo 'User-Name=ann,Acct-Status-Type=Start' | radclient {Vip} acct secret; done");
        Assert.Contains("Received Accounting-Request", CounterpartSite.LogOf(used));
        Assert.DoesNotContain("Received Accounting-Request", CounterpartSite.LogOf(spare));

        Run(used, $"kill $(cat {used}/pid)");

        AwaitSuccess("client", $"{LogIn} | grep from-{spare}");
    }

    [Fact]
    public void Coturn_relays_to_a_peer_through_either_node()
    {
        Require("/usr/bin/turnserver", "/usr/bin/turnutils_uclient");
        using var site = new RecipeSite("lb1", "lb2");
        LabNetwork.AddSecondNetwork(
            new Dictionary<string, string> { ["lb1"] = "10.78.0.11/24", ["lb2"] = "10.78.0.12/24", ["s1"] = "10.78.0.21/24" });
        Run("s1", "ip address flush dev eth0; ip route add default via 10.78.0.1");
        Write("turn.nft", ReadBlock(Page, "text", "table ip turn"));
        Array.ForEach(site.Cluster.Nodes, node => Run(node.Name, "nft -f turn.nft"));
        Write("turn.conf", $"{ReadBlock(Page, "text", "external-ip")}realm=example.com\nlt-cred-mech\nuser=ann:secret\n");
        Serve("s1", 3478, "exec turnserver -c $PWD/turn.conf --no-tls --no-dtls --no-cli -l stdout --pidfile turn.pid --db turn.db");
        Spawn("other", "peer", $"exec turnutils_peer -L {OtherAddress}").Dispose();
        site.Start(ReadBlock(Page, "hocon", "ha.services.turn"));
        var owner = site.AwaitOwner(Vip);
        var next = site.Cluster.Nodes.Single(node => node != owner);

        // The peer has no route to the server's own address, so its echoes arrive only if the table has replaced that.
        const string Call = $"""
            for tcp in '' -t; do
              timeout 60 turnutils_uclient $tcp -u ann -w secret -e {OtherAddress} -c -n 5 {Vip} >call; cat call
              grep -q 'tot_send_msgs=5, tot_recv_msgs=5' call
            done
            """;
        AwaitSuccess("client", Call);

        owner.Kill();
        AwaitSuccess("client", Call);
        Assert.Same(next, site.AwaitOwner(Vip));
    }
}
