using System.Collections.Immutable;

namespace HaActors.Host.Import.Haproxy;

/// <summary>Recognises the section that serves HAProxy's statistics; <c>admin.http</c> takes its place.</summary>
internal static class StatsImport
{
    /// <returns>Whether the section is for statistics only and has been dealt with.</returns>
    public static bool Take(HaproxySection section, HoconBlock ha, HaproxyFile file)
    {
        ImmutableArray<Statement> own = [.. section.Own];
        if (!own.Any(IsPage))
            return false;
        if (own.Any(line => line.Keyword is "server" or "default_backend" or "use_backend"))
        {
            if (own.FirstOrDefault(line => line.Keyword == "stats") is { } beside)
            {
                var path = own.LastOrDefault(line => line.Keyword == "stats" && line[1] == "uri")?[2] ?? "/haproxy?stats";
                file.Remarks.Add(beside, $"stats {beside[1]}: the status pages have a port of their own, admin.http.bind; requests for {path} go to the servers");
            }

            return false;
        }

        if (section.IsDisabled)
            return true;
        var inHead = section.Head[2] is "" or "from" ? null : section.Head with { Words = ["bind", section.Head[2]] };
        var binds = own.Where(line => line.Keyword == "bind").Append(inHead).OfType<Statement>()
            .Select(line => (Line: line, Bind: BindImport.Read(line, file.Global, file.Sockets, file.Remarks)))
            .Where(each => each.Bind is not null)
            .ToArray();
        if (binds.Length == 0)
            return true;
        var (at, bind) = binds[0];
        var pages = ha.Block("admin").Block("http");
        if (pages.Has("bind"))
        {
            file.Remarks.Add(at, $"{at}: the status pages have one address, {pages.Value("bind").Trim('"')}");
            return true;
        }

        var endpoint = bind!.Endpoints[0];
        var logins = Logins(section, file);
        var guard = bind.Closed ?? Guard(section, file);
        if (guard is not null)
        {
            endpoint = file.Loopback(endpoint[(endpoint.LastIndexOf(':') + 1)..]);
            file.Remarks.Add(
                guard,
                $"{guard}: the status pages have no rules, so that they are on loopback only; "
                    + "write admin.http.bind = \"ADDRESS:PORT\" where a packet filter guards them, or auth is enough");
        }

        pages.Text("bind", endpoint, at);
        var admin = own.FirstOrDefault(line => line.Keyword == "stats" && line[1] == "admin");
        if (logins.Length > 0)
            pages.List(admin is null ? "viewers" : "auth", logins);
        if (bind.Certificates.Length > 0)
            pages.Text("certificate", bind.Certificates[0].File, at);
        if (admin is not null && logins.Length == 0)
            file.Remarks.Add(admin, $"{admin}: the live page is read-only without a login; name one in admin.http.auth, or use pbm lb set-server");
        return true;
    }

    /// <summary>It shows the page or, since version 2.0, the metrics for Prometheus.</summary>
    private static bool IsPage(Statement line) => line.Keyword == "stats" || line.Words is ["http-request", "use-service", "prometheus-exporter", ..];

    /// <summary>Those of <c>stats auth</c>, and of a list of users that requests must be in.</summary>
    private static string[] Logins(HaproxySection section, HaproxyFile file) =>
    [
        .. section.Lines.Where(line => line.Keyword == "stats" && line[1] == "auth").Select(line => line[2]),
        .. from list in AuthLines(section)
           from user in file.Userlists.TryGetValue(list, out var users) ? UserlistImport.Read(users) : []
           where user.Password is not null
           select $"{user.Name}:{user.Password}",
    ];

    /// <summary>The lists whose users are let in by <c>http-request auth unless { http_auth(LIST) }</c>, written out or by an acl.</summary>
    private static IEnumerable<string> AuthLines(HaproxySection section) =>
        from line in section.Lines
        where line.Keyword == "acl" || line.Words is ["http-request", "auth", ..] || line.Words is ["stats", "http-request", "auth", ..]
        from word in line.Words
        where word.StartsWith("http_auth(", StringComparison.Ordinal)
        select word[10..].TrimEnd(')');

    /// <summary>The first line that keeps somebody out by anything but a password; null: there is none.</summary>
    private static Statement? Guard(HaproxySection section, HaproxyFile file)
    {
        var hasLogins = AuthLines(section).Any() && AuthLines(section).All(list =>
            file.Userlists.TryGetValue(list, out var users) && UserlistImport.Read(users).All(user => user.Password is not null));
        return section.Lines.FirstOrDefault(line => line.Words is ["stats", "scope", ..] ? false
            : line.Words is ["http-request" or "tcp-request" or "stats", ..] && line.Words.Any(word => word is "deny" or "reject" or "tarpit" or "silent-drop" or "auth")
                && line.Words is not ["stats", "auth", ..] && !(hasLogins && line.Words.Contains("auth")));
    }
}
