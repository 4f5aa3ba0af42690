using System.Diagnostics;
using HaActors.Lab.Network;

namespace HaActors.Lab.Mail;

/// <summary>Postfix and Dovecot on a node's machine. Both greet with its name. All machines share the mailboxes.</summary>
internal sealed class MailServer
{
    public const string Postfix = "/usr/sbin/postfix", Dovecot = "/usr/sbin/dovecot";

    private const int Nobody = 65534;

    private readonly string _host;
    private readonly string _folder;
    private readonly Dictionary<string, Process> _running = [];

    public MailServer(string host)
    {
        _host = host;
        _folder = Path.Combine(LabNetwork.StateFolder, $"{host}-mail");
        Shell.Run("install", "-d", $"{_folder}/etc", $"{_folder}/queue");
        Shell.Run("install", "-d", "-o", "postfix", $"{_folder}/data");
        Shell.Run("install", "-d", "-o", $"{Nobody}", Mailboxes);
        ConfigurePostfix();
        ConfigureDovecot();
    }

    public static string Mailboxes => Path.Combine(LabNetwork.StateFolder, "mailboxes");

    /// <summary>Before the start, adds the TLS listeners of hocon/mail-ring.conf, and lets Postfix deliver through its node.</summary>
    public void JoinRing(string certificate, string key)
    {
        File.AppendAllText($"{_folder}/etc/main.cf", "virtual_transport = lmtp:inet:127.0.0.1:24\n");
        File.AppendAllText($"{_folder}/etc/master.cf", "lmtp unix - - n - - lmtp\nscache unix - - n - 1 scache\n");
        File.AppendAllText($"{_folder}/dovecot.conf", $$"""
            protocols = imap pop3 lmtp
            ssl = required
            ssl_cert = <{{certificate}}
            ssl_key = <{{key}}
            auth_username_format = %Ln
            {{Listen("imap-login", "imaps", "port = 10993\n  haproxy = yes")}}
            {{Listen("pop3-login", "pop3s", "port = 10995\n  haproxy = yes")}}
            {{Listen("lmtp", "lmtp", "port = 10024")}}

            """);

        static string Listen(string service, string name, string settings) =>
            $"service {service} {{\n inet_listener {name} {{\n  ssl = yes\n  {settings}\n }}\n}}";
    }

    public void Start()
    {
        Start(Postfix, "-c", $"{_folder}/etc", "start-fg");
        // A reboot clears this file.
        if (Directory.Exists($"{_folder}/run"))
            File.Delete($"{_folder}/run/master.pid");
        Start(Dovecot, "-F", "-c", $"{_folder}/dovecot.conf");
    }

    public int CountLogLines() => File.ReadLines($"{_folder}/log").Count();

    public void StopPostfix() => Stop(Postfix, "queue/pid/master.pid");

    public void StopDovecot() => Stop(Dovecot, "run/master.pid");

    private void Start(params string[] command) =>
        _running[command[0]] = Shell.Start($"{_folder}/log", "ip", ["netns", "exec", LabNetwork.NamespaceOf(_host), .. command]);

    private void Stop(string program, string pidFile)
    {
        using var process = _running[program];
        // .NET does not open a file that another program has locked.
        LabNative.Signal(int.Parse(Shell.Run("cat", $"{_folder}/{pidFile}")), LabNative.SigTerm);
        if (!process.WaitForExit(TimeSpan.FromMinutes(1)))
            throw new LabException($"{_host}: {program} did not stop");
    }

    private void ConfigurePostfix()
    {
        Shell.Run(
            "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=mail.example.com",
            "-keyout", $"{_folder}/key.pem", "-out", $"{_folder}/certificate.pem");
        File.WriteAllText($"{_folder}/etc/main.cf", $$"""
            compatibility_level = 3.6
            queue_directory = {{_folder}}/queue
            data_directory = {{_folder}}/data
            maillog_file = /dev/stdout
            myhostname = {{_host}}.example.com
            smtpd_banner = {{_host}} ESMTP
            inet_protocols = ipv4
            mynetworks = 127.0.0.0/8
            mydestination =
            alias_maps =
            smtpd_peername_lookup = no
            smtpd_tls_chain_files = {{_folder}}/key.pem, {{_folder}}/certificate.pem
            virtual_mailbox_domains = example.com
            virtual_mailbox_base = {{Mailboxes}}
            virtual_mailbox_maps = inline:{ {{MailSender.User}}@example.com={{MailSender.User}}/,
              {{IdleSession.User}}@example.com={{IdleSession.User}}/ }
            virtual_uid_maps = static:{{Nobody}}
            virtual_gid_maps = static:{{Nobody}}

            """);
        File.WriteAllText($"{_folder}/etc/master.cf", """
            10025 inet n - n - 1 postscreen -o postscreen_upstream_proxy_protocol=haproxy
            smtpd pass - - n - - smtpd
            10587 inet n - n - - smtpd -o smtpd_upstream_proxy_protocol=haproxy
            10465 inet n - n - - smtpd -o smtpd_upstream_proxy_protocol=haproxy -o smtpd_tls_wrappermode=yes
            tlsmgr unix - - n 1000? 1 tlsmgr
            cleanup unix n - n - 0 cleanup
            qmgr unix n - n 300 1 qmgr
            rewrite unix - - n - - trivial-rewrite
            proxymap unix - - n - - proxymap
            anvil unix - - n - 1 anvil
            defer unix - - n - 0 bounce
            bounce unix - - n - 0 bounce
            virtual unix - n n - - virtual
            postlog unix-dgram n - n - 1 postlogd

            """);
    }

    private void ConfigureDovecot() => File.WriteAllText($"{_folder}/dovecot.conf", $$"""
        base_dir = {{_folder}}/run
        state_dir = {{_folder}}/state
        log_path = /dev/stderr
        listen = *
        protocols = imap pop3
        login_greeting = {{_host}}
        ssl = no
        disable_plaintext_auth = no
        haproxy_trusted_networks = 10.77.0.8/29
        mail_location = maildir:{{Mailboxes}}/%u
        passdb {
          driver = static
          args = password=secret
        }
        userdb {
          driver = static
          args = uid={{Nobody}} gid={{Nobody}} allow_all_users=yes
        }
        service pop3-login {
          service_count = 0
          inet_listener pop3 {
            port = 10110
            haproxy = yes
          }
        }
        service imap-login {
          service_count = 0
          inet_listener imap {
            port = 10143
            haproxy = yes
          }
        }

        """);
}
