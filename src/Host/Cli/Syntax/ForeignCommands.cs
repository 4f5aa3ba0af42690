namespace HaActors.Host.Cli.Syntax;

/// <summary>Shows the equivalent of a command or option from nginx, Caddy or HAProxy.</summary>
internal static class ForeignCommands
{
    // The first entry that has one of the rejected words applies.
    private static readonly (string Words, string Hint)[] Entries =
    [
        ("-t test validate configtest", "To validate a configuration, run haactors check FILE"),
        ("-T adapt", "To print the frontends and backends of a configuration, run haactors expand"),
        ("start serve", "Run haactors run --config FILE in the foreground, or systemctl start haactors"),
        ("restart", "Run haactors upgrade, which keeps all connections, or systemctl restart haactors. For edits, run haactors reload"),
        ("-s stop quit", "Run haactors reload, systemctl restart haactors or systemctl stop haactors"),
        ("reverse-proxy", "Run haactors proxy --from :80 --to 10.0.0.21:8080"),
        ("file-server --root", "To serve a folder, configure ha.sites { \"www.example.com\" { root = \"/srv/www\" } }"),
        ("hash-password", "Run htpasswd -B -c /etc/haactors/htpasswd USER, and set password-file in the site"),
        ("reopen", "To reopen the log files, run systemctl kill --signal=USR1 --kill-whom=main haactors"),
        ("doctor diagnose troubleshoot",
            "Run haactors status for the cluster's problems, haactors errors for failed requests, or haactors check for the configuration"),
        ("certs", "Run haactors certificate show"),
        ("log logs", "Run journalctl -u haactors, or haactors events tail"),
        ("drain undrain", "Run haactors server drain ADDRESS or haactors node drain NODE, and undrain likewise"),
        ("-v -V", "Run haactors version"),
        ("-c -f --config", "Write the command first and then --config FILE, as in haactors run --config FILE"),
    ];

    /// <summary>Returns null if no rejected word has an equivalent.</summary>
    public static string? FindHint(IReadOnlyList<string> rejected) =>
        Entries.Where(entry => rejected.Intersect(entry.Words.Split(' ')).Any()).Select(entry => $"{entry.Hint}.").FirstOrDefault();
}
