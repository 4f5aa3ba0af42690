using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using static HaActors.Config.Syntax.BlockBuilder;

namespace HaActors.Config.Sites;

/// <summary>Reads the keys of a route that name servers, a URL or a response.</summary>
internal static class TargetReader
{
    /// <summary>Returns the <c>servers</c> of a backend from <c>to</c> and <c>backup</c>.</summary>
    /// <param name="owner">The block that names the servers.</param>
    /// <param name="usesTls">True if the servers are written as https URLs.</param>
    public static ConfigValue ReadServers(Section route, ConfigObject owner, out bool usesTls)
    {
        var key = Array.Find(["php", "fastcgi"], each => owner.Find(each) is not null) ?? "to";
        var to = owner.Find(key) ?? new ConfigList(owner.Path, owner.Source, []);
        var hasBackups = owner.Find("backup") is not null;
        usesTls = false;
        if (to is ConfigObject)
        {
            if (hasBackups)
                route.Reading.Fail(route.Find("backup")!, "needs a list in to; in a block of servers, write backup = on");
            return to;
        }

        var active = owner.Find(key) is null ? [] : route.GetList(key);
        var backups = hasBackups ? route.GetList("backup") : [];
        List<ConfigScalar> servers = [.. active, .. backups.Select(server => server with { Text = $"{server.Text} backup" })];
        usesTls = servers.Exists(IsHttps);
        foreach (var plain in usesTls ? servers.Where(server => !IsHttps(server)) : [])
            route.Reading.Fail(plain, "must start with https:// like the other servers");
        return new ConfigList(to.Path, to.Source, [.. servers.Select(WithoutHttps)]);
    }

    /// <summary>Adds the keys that <c>to-nodes</c> stands for, if the block has it.</summary>
    public static void AddNodes(BlockBuilder backend, ConfigObject owner, bool prefersLocal = true)
    {
        if (owner.Find("to-nodes") is { } port)
            backend.Set("discovery", new BlockBuilder(port).Set("nodes", port)).Set("prefer-local", prefersLocal ? "on" : "off");
    }

    /// <summary>Reads the name that replaces the generated one of a frontend or backend. Returns null if there is none.</summary>
    public static string? ReadName(Section entry, string key)
    {
        if (entry.Find(key) is null || entry.GetScalar(key) is not { } name)
            return null;
        if (Names.IsEntryName(name.Text) && !name.Text.StartsWith("sites-", StringComparison.Ordinal))
            return name.Text;
        entry.Reading.Fail(name, $"{Names.EntryRule}, but not with sites-");
        return null;
    }

    /// <param name="mayBeRelative">False for the whole site, which would redirect to itself.</param>
    public static string ReadLocation(Section route, bool mayBeRelative)
    {
        if (route.GetScalar("redirect") is not { } url)
            return "";
        var absolute = mayBeRelative && IsRelative(url) ? $"http://host{url.Text}" : url.Text;
        if (!Uri.TryCreate(absolute, UriKind.Absolute, out var parsed) || parsed is not { Scheme: "http" or "https", Query: "" })
        {
            var advice = LiteralVariables.ExplainRedirect(url.Text) is { } variables ? $"; {variables}" : "";
            route.Reading.Fail(url, $"must be a URL without a query, such as \"https://www.example.com\", or in paths \"/PATH\"{advice}");
        }

        return RuleErrors.ParseOrReport(route.Reading, url, () => ActionSyntax.ValidatePrintable(url.Text)) ?? "";
    }

    /// <summary>Shows where a path's redirect leads if its URL has a path too, which was probably meant to replace the old one.</summary>
    public static void WarnOfAppendedPath(ConfigObject entry, string path, ConfigReadContext reading)
    {
        if (entry.Find("redirect") is not ConfigScalar url || IsRelative(url) || entry.Find("strip-prefix") is not null
            || !Uri.TryCreate(url.Text, UriKind.Absolute, out var parsed) || parsed.AbsolutePath == "/"
            || ForeignVariable.FindAll(url.Text).Count > 0)
        {
            return;
        }

        reading.Warnings.Add($"{url.Path}: {path} leads to {Secrets.HideInText(url.Text.TrimEnd('/') + path)}, because the path is "
            + $"appended. Add strip-prefix = on to lead to the URL itself, or strip-prefix = off to keep this result ({url.Source})");
    }

    public static bool IsRelative(ConfigValue? location) => location is ConfigScalar { Text: "/" or ['/', not '/', ..] };

    /// <summary>Reads <c>respond</c>: a status, a text, or a block.</summary>
    public static HttpAction? ReadResponse(Section route)
    {
        var value = route.Find("respond")!;
        var keys = value as ConfigObject
            ?? new BlockBuilder(value).Set(value is ConfigScalar { Text: [>= '2' and <= '5', >= '0' and <= '9', >= '0' and <= '9'] }
                ? "status"
                : "body", value).Build();
        var defaults = new BlockBuilder(value).Set("status", "200").Set("type", "text/plain; charset=utf-8").Set("body", "").Build();
        var section = new Section(route.Reading, keys, defaults);
        string[] words = ["return", section.GetText("status"), section.GetText("type"), section.GetText("body")];
        section.RejectUnknownKeys();
        var call = new ActionSyntax(words[^1].Length == 0 ? words[..2] : words, RuleKind.BackendRequest);
        return RuleErrors.ParseOrReport(route.Reading, Derive(value, words[1]), () => ReturnAction.Keyword.Parse(call));
    }

    /// <summary>Reads <c>forward-auth</c>. Returns null if there is none.</summary>
    /// <param name="backend">The keys of the backend of the login service.</param>
    public static ForwardAuthAction? ReadLogin(Section route, out ConfigObject? backend)
    {
        backend = null;
        var headers = route.GetList("forward-auth-headers").Select(header => header.Text);
        if (route.GetScalar("forward-auth") is not { Text.Length: > 0 } text)
            return null;
        if (!Uri.TryCreate(text.Text, UriKind.Absolute, out var url) || url is not { Scheme: "http" or "https", UserInfo: "" })
        {
            route.Reading.Fail(text, "must be the URL of a login service, such as \"http://10.0.0.5:9091/api/authz/forward-auth\"");
            return null;
        }

        var name = Names.ToEntryName($"sites-auth-{url.Scheme}-{url.Host}-{url.Port}");
        backend = new BlockBuilder(text).Set("servers", $"{url.Host}:{url.Port}").Set("check", new BlockBuilder(text).Set("type", "tcp"))
            .Set("tls", new BlockBuilder(text).Set("enabled", url.Scheme == "https" ? "on" : "off")).Build();
        string[] words = ["forward-auth", name, url.PathAndQuery, .. headers.Any() ? headers.Prepend("copy") : []];
        var call = new ActionSyntax(words, RuleKind.BackendRequest);
        var login = (ForwardAuthAction?)RuleErrors.ParseOrReport(route.Reading, text, () => ForwardAuthAction.Keyword.Parse(call));
        if (login is null || url.HostNameType is UriHostNameType.IPv4 or UriHostNameType.IPv6)
            return login;
        // With the visitor's host, a web server would respond from its default site, whose status 200 admits everyone.
        return login with { Host = url.IsDefaultPort ? url.IdnHost : $"{url.IdnHost}:{url.Port}" };
    }

    private static bool IsHttps(ConfigScalar server) => server.Text.StartsWith("https://", StringComparison.Ordinal);

    private static ConfigScalar WithoutHttps(ConfigScalar server) =>
        IsHttps(server) && server.Text.Split(' ', 2) is [var address, .. var options]
        && Uri.TryCreate(address, UriKind.Absolute, out var url) && url is { PathAndQuery: "/", UserInfo: "", Fragment: "" }
            ? server with { Text = string.Join(' ', options.Prepend($"{url.Host}:{url.Port}")) }
            : server;
}
