using System.Text.RegularExpressions;
using HaActors.Lab.Mail;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Manual;
using HaActors.Tests.Shared;
using static HaActors.Lab.Tests.Counterparts.RecipeSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Real mail clients log in through a node with the reference's example, at two Dovecots that demand TLS.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class MailLoginTests
{
    private const string Host = "mail.example.com", OddPassword = "p \"w\\ä+";

    private static readonly string[] Servers = ["s1", "s2"];
    private static readonly string NewestTree = Path.GetFullPath("../dovecot-2.4", Programs.Folder);

    [Theory]
    [InlineData("2.3")]
    [InlineData("2.4")]
    public void Clients_read_their_mail_at_the_one_server_of_their_user(string version)
    {
        Require(
            MailServer.Dovecot, "/usr/lib/dovecot/pop3", $"{NewestTree}/usr/sbin/dovecot", "/usr/bin/mutt", "/usr/bin/mbsync",
            "/usr/bin/fetchmail", "/usr/share/roundcube/index.php");
        using var site = new RecipeSite("h1");
        using var ca = new TestCa();
        var issued = ca.Issue(Host);
        File.Copy(ca.CaFile, PathOf("ca.pem"));
        Write("mail.pem", $"{File.ReadAllText(issued.Certificate)}\n{File.ReadAllText(issued.Key)}");
        Resolve(Host, site.Node.Address);
        Write("users", $"ann:{{PLAIN}}secret\nodd:{{PLAIN}}{OddPassword}\n");
        Write("masters", "boss:{PLAIN}master\n");
        Run("s1", "install -d -o nobody homes");
        Array.ForEach(Servers, server => StartDovecot(server, version));
        site.Start(ReadExample());
        Write("message", "Subject: hello\r\n\r\nhello\r\n");
        var clients = Path.Combine(HowToPage.Repository, "tests/Lab/Counterparts/mail-clients.sh");

        foreach (var (user, password) in new[] { ("ann", "secret"), ("odd", OddPassword) })
        {
            Run("client", $"curl -fsS --max-time 60 -u '{user}:{password}' -T message imaps://{Host}/INBOX");
            Assert.Equal("curl\nmutt\nmbsync\nfetchmail\nroundcube", Run("client", $"sh {clients} {user} '{password}'"));
            Run("client", $"curl -fsS --max-time 60 -u boss:master --sasl-authzid {user} pop3s://{Host}/1 | grep hello");
            Run("client", $"curl -fsS --max-time 60 -u '{user.ToUpperInvariant()}*boss:master' imaps://{Host}/ | grep INBOX");

            var logins = Servers.Select(server => Regex.Count(LogOf(server), $"(Login|Logged in): user=<{user}>.* rip={ClientAddress},"));
            Assert.InRange(Assert.Single(logins, count => count > 0), 22, 40);
        }

        Assert.Contains("AUTHENTICATIONFAILED", Try("client", $"curl -v --max-time 60 -u ann:wrong imaps://{Host}/").Error);
        Assert.Contains("\"ann\"", File.ReadAllText(PathOf("access.log")));
        Assert.DoesNotMatch("secret|wrong", File.ReadAllText(PathOf("access.log")));
        Assert.All(site.Node.ShowTable("lb"), row => Assert.Equal("up", row["state"]));
    }

    private static string LogOf(string server) => File.ReadAllText(PathOf($"{server}-10143.log"));

    private static string ReadExample()
    {
        var example = Adapt(ReadBlock("mail-login", "hocon", "balance = user"), "ha.sites", "# ha.sites");
        var imap = Adapt(example, $"acme.names = [{Host}]", $"certificate = \"{PathOf("mail.pem")}\"");
        return $"""
            {imap}
            {imap.Replace("imap", "pop3").Replace("10143", "10110")}
            ha.mailboxes.master-separator = "*"
            ha.log.sessions.to = "{PathOf("access.log")}"
            """;
    }

    private static void StartDovecot(string server, string version)
    {
        var folder = LabNetwork.StateFolder;
        var isNewest = version == "2.4";
        Write($"{server}.conf", $$"""
            {{(isNewest ? DescribeNewest(folder) : DescribeInstalled(folder))}}
            base_dir = {{folder}}/{{server}}-run
            state_dir = {{folder}}/{{server}}-state
            log_path = /dev/stderr
            listen = *
            protocols = imap pop3
            ssl = required
            haproxy_trusted_networks = 10.77.0.8/29
            auth_mechanisms = plain login
            auth_master_user_separator = *
            {{DescribeListener("imap", 10143)}}
            {{DescribeListener("pop3", 10110)}}

            """);
        Serve(server, 10143, !isNewest ? $"exec dovecot -F -c {server}.conf" : $"""
            mount -t tmpfs none {NewestTree}/tmp
            mkdir -p {NewestTree}{folder}
            for path in /etc/passwd /etc/group /dev /proc {folder}; do mount --rbind $path {NewestTree}$path; done
            exec chroot {NewestTree} /usr/sbin/dovecot -F -c {folder}/{server}.conf
            """);
    }

    private static string DescribeListener(string protocol, int port) =>
        $"service {protocol}-login {{\n inet_listener {protocol} {{\n  port = {port}\n  haproxy = yes\n }}\n}}";

    private static string DescribeInstalled(string folder) => $$"""
        ssl_cert = <{{folder}}/mail.pem
        ssl_key = <{{folder}}/mail.pem
        mail_location = maildir:~/Maildir
        passdb {
          driver = passwd-file
          args = {{folder}}/masters
          master = yes
        }
        passdb {
          driver = passwd-file
          args = {{folder}}/users
        }
        userdb {
          driver = static
          args = uid=65534 gid=65534 home={{folder}}/homes/%u
        }
        """;

    private static string DescribeNewest(string folder) => $$"""
        dovecot_config_version = 2.4.0
        dovecot_storage_version = 2.4.0
        ssl_server_cert_file = {{folder}}/mail.pem
        ssl_server_key_file = {{folder}}/mail.pem
        mail_driver = maildir
        mail_path = ~/Maildir
        passdb masters {
          driver = passwd-file
          passwd_file_path = {{folder}}/masters
          master = yes
        }
        passdb users {
          driver = passwd-file
          passwd_file_path = {{folder}}/users
        }
        userdb static {
          fields {
            uid = 65534
            gid = 65534
            home = {{folder}}/homes/%{user}
          }
        }
        """;
}
