using System.Collections.Immutable;
using System.Globalization;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Host.Tests.Rollout;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;
using static HaActors.Host.Tests.Rollout.RolloutCluster;

namespace HaActors.Host.Tests.SharedFiles.Sequences;

/// <summary>How the configuration uses the file that admits or blocks clients.</summary>
public enum AccessUse
{
    Passwords,
    Allowed,
    AddressRule,
    KeyAcl,
    Banned,
}

/// <summary>A user with a password, an address or a key.</summary>
internal readonly record struct Client(int Id, int Password = 0)
{
    public override string ToString() => Password == 0 ? $"{Id}" : $"{Id}:{Password}";
}

/// <summary>
/// A cluster with a file that admits clients, a block list and a certificate. Each node has its own disk: the folder of these files is a
/// link that follows the node that runs.
/// </summary>
internal sealed class FileSite : IDisposable
{
    private const string Digest = "kpa26zwgX83BPSR8d7w93OIXbFt/d3UOTZaAu5vsTM6";

    private readonly AccessUse _use;
    private readonly TestCa _ca = new();
    private string _tlsKeys = "";

    public FileSite(int size, AccessUse use)
    {
        _use = use;
        Cluster = new RolloutCluster(size) { OnTurn = Enter, WriteState = Write };
        foreach (var node in Cluster.Nodes)
            Directory.CreateDirectory($"{Folder}-{node.Name}");
    }

    public RolloutCluster Cluster { get; }

    public Node[] Running => [.. Cluster.Nodes.Where(node => node.IsUp)];

    public string AccessFile => $"{Folder}/access";

    public ImmutableHashSet<Client> Admitted =>
        [.. Agree(services => string.Join(' ', ListAdmitted(services))).Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Parse)];

    public string Certificate => Agree(services => services.Frontends[0].Tls?.Certificates[0].Origin!.Pem!.Chain.TrimEnd() ?? "");

    public string Folder => $"{Cluster.Files.Folder}/etc";

    private string AccessKeys => _use switch
    {
        AccessUse.Passwords => $"ha.frontends.www.rules = [\"basic-auth {AccessFile}\"]",
        AccessUse.Allowed => $"ha.clients.allowed = [\"{AccessFile}\"]",
        AccessUse.Banned => $"ha.frontends.www.rules = [\"deny if {{ src -f {AccessFile} }}\"]",
        AccessUse.AddressRule => $"ha.frontends.www.rules = [\"deny unless {{ src -f {AccessFile} }}\"]",
        _ => $"ha.frontends.www {{ acls.known = \"hdr(x-key) -f {AccessFile}\", rules = [\"deny if !known\"] }}",
    };

    public string TextOf(int release) => $"""
        {Shared(release)}{AccessKeys}
        ha.clients.banned = ["{Folder}/blocked"]
        {_tlsKeys}

        """;

    /// <summary>Null if the node lacks the file.</summary>
    public ImmutableHashSet<Client>? ReadAccess(Node node)
    {
        Enter(node);
        return File.Exists(AccessFile) ? [.. File.ReadAllLines(AccessFile).Select(Parse)] : null;
    }

    public void WriteAccess(Node node, IEnumerable<Client> clients) => Write(node, "access", Format(clients));

    public void WriteBlocked(Node node, int id) => Write(node, "blocked", $"10.0.0.{id}\n");

    /// <summary>Marks the present content of a node's file, as the Ansible role does until its apply.</summary>
    public void MarkPending(Node node, string name) =>
        Write(node, $".{name}.pending", $"1 {FileDigest.Of($"{Folder}-{node.Name}/{name}")} -\n");

    public string WriteCertificate(int days, params Node[] nodes)
    {
        _tlsKeys = $"ha.frontends.www.tls.certificates = [\"{Folder}/site.pem\"]";
        var issued = _ca.Issue("shop.test", validFor: TimeSpan.FromDays(days));
        var chain = File.ReadAllText(issued.Certificate);
        foreach (var node in nodes)
        {
            Write(node, "site.pem", chain);
            Write(node, "site.pem.key", File.ReadAllText(issued.Key));
        }

        return chain;
    }

    public Task<CommandResult> ReloadAsync(Node node) => RunAsync(node, () => node.ReloadAsync());

    public Task<CommandResult> ApplyAsync(Node node, string text, RolloutOptions? options = null) =>
        RunAsync(node, () => node.Coordinator.ApplyAsync(() => ConfigLoader.FromText("text", text), options ?? Cluster.Options));

    public Task<CommandResult> FetchAsync(Node node) => RunAsync(node, () => node.Coordinator.Copies.FetchAsync(AccessFile, _ => { }));

    public Task<CommandResult> PublishAsync(Node node) =>
        RunAsync(node, () => node.Coordinator.Copies.ReplaceAsync(AccessFile, Cluster.Options));

    public Task<CommandResult> RollBackAsync(Node node, int? to = null, RollbackFiles files = default) =>
        RunAsync(node, () => node.Coordinator.RollBackAsync(to, Cluster.Options, files));

    /// <summary>Runs <c>haactors edit FILE</c>.</summary>
    public Task<CommandResult> EditAsync(Node node, IEnumerable<Client> clients)
    {
        var copy = node.Reloader.Loaded.Overlay!.Files.First(file => file.Original == AccessFile).Copy;
        var digest = ConfigBundle.IdOf(File.ReadAllBytes(copy));
        var draft = Cluster.Files.Write("draft", Format(clients));
        return RunAsync(node, () => node.Coordinator.Copies.ReplaceWithDraftAsync(AccessFile, draft, digest, Cluster.Options));
    }

    public async Task RestartAsync(Node node)
    {
        Enter(node);
        Assert.Empty(await node.RestartAsync());
        await SynchronizeAsync(node);
    }

    public async Task SynchronizeAsync(Node node)
    {
        Enter(node);
        await node.PollAsync();
    }

    public void Dispose()
    {
        Cluster.Dispose();
        _ca.Dispose();
    }

    private static Client Parse(string entry) => entry.Split(':', '$') is [var user, _, _, var salt, _]
        ? new Client(ParseNumber(user), ParseNumber(salt))
        : new Client(ParseNumber(entry.Split('/')[0].Split('.')[^1]));

    private static int ParseNumber(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    // ext4 flushes a file that is overwritten, which would dominate the run time.
    private static void Write(string path, byte[] content)
    {
        File.Delete(path);
        File.WriteAllBytes(path, content);
    }

    private static IEnumerable<string> ListAdmitted(NodeConfiguration services) => services.Frontends[0].Http!.Rules switch
    {
        [{ Action: BasicAuthAction auth }] => auth.Users.Hashes.Select(user => $"{user.Key}:{user.Value}"),
        [{ When: HttpCondition.Not { Part: HttpCondition.Source source } }] => source.Networks.Select(network => $"{network}"),
        [{ When: HttpCondition.Source source }] => source.Networks.Select(network => $"{network}"),
        [{ When: HttpCondition.Not { Part: HttpCondition.Text header } }] => header.Values,
        _ => services.Clients.Allowed.Select(network => $"{network}"),
    };

    private string Agree(Func<NodeConfiguration, string> read) => Assert.Single(Running.Select(node => read(node.Services)).Distinct());

    private string Format(IEnumerable<Client> clients) => string.Concat(clients.OrderBy(client => client.Id).Select(client => _use switch
    {
        AccessUse.Passwords => $"{client.Id}:$5${client.Password}${Digest}\n",
        AccessUse.KeyAcl => $"secret.{client.Id}\n",
        _ => $"10.1.0.{client.Id}\n",
    }));

    private void Write(Node node, string name, string text) =>
        Write($"{Folder}-{node.Name}/{name}", System.Text.Encoding.UTF8.GetBytes(text));

    private void Enter(Node node)
    {
        File.Delete(Folder);
        File.CreateSymbolicLink(Folder, $"{Folder}-{node.Name}");
    }

    private async Task<CommandResult> RunAsync(Node node, Func<Task<CommandResult>> command)
    {
        Enter(node);
        try
        {
            return await command();
        }
        catch (RevisionException e)
        {
            return new CommandResult(false, e.Message);
        }
    }
}
