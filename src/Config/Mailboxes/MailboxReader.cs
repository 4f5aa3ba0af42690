using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Mailboxes;

/// <summary>Reads <c>ha.mailboxes</c>, and combines it with the backends that have <c>balance = user</c>.</summary>
internal static partial class MailboxReader
{
    private const string StorageRule = "must be given with balance = user: shared if every server can open every mailbox, or local if "
        + "each server has its own disk";

    private static readonly Dictionary<string, MailStorage> Storages = new()
    {
        ["local"] = MailStorage.Local,
        ["shared"] = MailStorage.Shared,
    };

    public static NodeConfiguration Add(NodeConfiguration settings, Section ha)
    {
        var section = ha.GetSection("mailboxes");
        var backends = settings.Backends.Where(backend => backend.Balance == BalanceAlgorithm.User)
            .OrderBy(backend => backend.Name, StringComparer.Ordinal).ToList();
        var hosts = new HostNames(backends.FirstOrDefault());
        var delivering = settings.Frontends.Where(IsLmtp).Select(frontend => frontend.Backend).ToList();
        var rules = ReadRules(section, hosts, isUsed: backends.Count > 0);
        var isLocal = rules.Storage == MailStorage.Local;
        bool? chosen = section.Find("hash-domain") is null ? null : section.GetBool("hash-domain");
        var hashesDomain = isLocal ? chosen ?? true : chosen;
        var map = new UserMapReader(rules, hosts)
        {
            NeedsDomains = delivering.Count > 0 && hashesDomain == true,
            NeedsOneHostPerName = isLocal && chosen == false,
        };
        var file = section.GetScalar("map") is { Text.Length: > 0 } written ? written : null;
        if (file is not null)
            map.Read(section.Reading, file);
        var checkedBy = ReadCheckedBy(section, [.. backends.Select(backend => backend.Name).OrderBy(delivering.Contains)]);
        var delimiters = section.GetMatchingText("recipient-delimiter", Delimiters(), "must be punctuation marks other than @, or empty");
        section.RejectUnknownKeys(except: SocketMapRemoval.Key);
        SocketMapRemoval.Report(section);
        if (backends.Count == 0)
        {
            if (ha.FindOwn("mailboxes") is ConfigObject { Fields.IsEmpty: false } unused)
                section.Reading.Warnings.Add($"{unused.Path}: has no effect, because no service has balance = user");
            return settings;
        }

        section.Reading.Warnings.UnionWith(FindBypasses(settings, backends[0]));
        var lacksChoice = isLocal && file is not null && chosen is null;
        if (lacksChoice)
            section.Reading.Warnings.Add(HashDomainChoice.Warning);
        return settings with
        {
            Mailboxes = new MailboxSettings(map.GetRules(hashesDomain != true), [.. backends.Select(backend => backend.Name)], checkedBy)
            {
                RulesWithDomain = hashesDomain is null ? map.GetRules(ignoresDomain: false) : null,
                MapDomains = map.ListDomains(),
                HasMap = file is not null,
                LacksHashDomain = lacksChoice,
            },
            Backends = [.. settings.Backends.Select(each => each.Balance == BalanceAlgorithm.User ? WithoutDiversions(each) : each)],
            Frontends = [.. settings.Frontends.Select(each => IsLmtp(each) ? WithDelimiters(each, delimiters) : each)],
        };
    }

    private static bool IsLmtp(FrontendSettings frontend) => frontend.Login is { Protocol: LoginProtocol.Lmtp };

    private static FrontendSettings WithDelimiters(FrontendSettings frontend, string delimiters) =>
        frontend with { Login = frontend.Login! with { RecipientDelimiters = delimiters } };

    private static IEnumerable<string> FindBypasses(NodeConfiguration settings, BackendSettings routed) =>
        from frontend in settings.Frontends
        where frontend is { ServiceProtocol: "imap" or "imaps" or "pop3" or "pop3s" or "lmtp", Disabled: false }
        join backend in settings.Backends on frontend.Backend equals backend.Name
        where backend.Balance != BalanceAlgorithm.User
        where (backend.Discovery, routed.Discovery) is (NodeDiscovery, NodeDiscovery)
            || HostNames.Of(backend).IntersectBy(HostNames.Of(routed).Select(host => host.Name), host => host.Name).Any()
        select $"ha.services.{frontend.Name}: lacks balance = user, so its clients can open a mailbox on a second server of {routed.Name}";

    /// <summary>Turns off what general defaults may have turned on. The validator refuses what is written for the backend.</summary>
    private static BackendSettings WithoutDiversions(BackendSettings backend) => backend with
    {
        PreferLocal = false,
        Balancing = backend.Balancing with { Failover = null, Redispatch = Redispatch.Never, Stick = null, Spill = false },
    };

    private static MailboxRules ReadRules(Section section, HostNames hosts, bool isUsed)
    {
        var hasStorage = section.Find("storage") is not null;
        if (!hasStorage && isUsed)
            section.Reading.Fail($"{section.Path}.storage", null, StorageRule, section.Source);
        var storage = hasStorage ? section.GetChoice("storage", Storages) : MailStorage.Shared;
        var isStorageValid = section.Find("storage") is ConfigScalar written && Storages.ContainsKey(written.Text);
        return new MailboxRules(storage, hosts.Configured)
        {
            DefaultDomain = ReadDomain(section),
            MasterSeparator = section.GetMatchingText("master-separator", Separator(), "must be one punctuation mark, except @ . - and _"),
            DefaultServer = ReadDefaultServer(section, hosts, isUsed && isStorageValid ? storage : null),
        };
    }

    private static string ReadDomain(Section section)
    {
        if (section.GetScalar("default-domain") is not { Text.Length: > 0 } domain)
            return "";
        if (Names.IsHostName(domain.Text))
            return domain.Text.ToLowerInvariant();
        section.Reading.Fail(domain, "must be a domain without @, such as example.com");
        return "";
    }

    /// <param name="storage">Null if it is not known, or not used.</param>
    private static string ReadDefaultServer(Section section, HostNames hosts, MailStorage? storage)
    {
        var server = section.GetScalar("default-server");
        if (server is null || storage is null)
            return "";
        if (storage == MailStorage.Shared)
        {
            if (server.Text.Length > 0)
                section.Reading.Fail(server, "needs storage = local; with shared storage, a hash places the users outside the map");
            return "";
        }

        var host = hosts.Find(server.Text);
        if (server.Text.Length == 0)
        {
            const string rule = "must be given with storage = local: the server that has the mail of all users outside the map";
            section.Reading.Fail($"{section.Path}.default-server", null, rule, section.Source);
        }
        else if (host is null)
        {
            section.Reading.Fail(server, hosts.Rule);
        }

        return host ?? "";
    }

    private static string ReadCheckedBy(Section section, ImmutableArray<string> names)
    {
        if (section.GetScalar("checked-by") is not { Text.Length: > 0 } name)
            return names.FirstOrDefault("");
        if (!names.IsEmpty && !names.Contains(name.Text))
            section.Reading.Fail(name, $"must be the backend of a service with balance = user: {string.Join(", ", names)}");
        return name.Text;
    }

    [GeneratedRegex(@"^[!-~-[a-zA-Z0-9@._-]]?\z")]
    private static partial Regex Separator();

    [GeneratedRegex(@"^[!-~-[a-zA-Z0-9@]]*\z")]
    private static partial Regex Delimiters();
}
