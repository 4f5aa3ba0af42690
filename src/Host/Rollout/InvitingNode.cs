using System.Net;
using System.Text;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Config.Syntax;
using HaActors.Host.Commands;
using HaActors.Host.Joining;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;

namespace HaActors.Host.Rollout;

/// <summary>Supplies a machine that joins with this node's configuration.</summary>
internal sealed class InvitingNode(
    Reloader reloader, RolloutCoordinator coordinator, RevisionFollower follower, IRolloutNetwork network, IRolloutNode node)
    : IInvitingNode
{
    private readonly SemaphoreSlim _publishing = new(1, 1);

    public ClusterKey Key
    {
        get
        {
            // Throws unless config apply works.
            _ = follower.Store;
            return reloader.Current.Cluster.Key
                ?? throw new RevisionException("with ha.cluster.tls, a new node needs a certificate from your CA instead of a token");
        }
    }

    public JoinRequirements ListRequirements() =>
        JoinRequirements.Of(reloader.Current, [.. network.Members.Select(member => new KnownMember(member.Name, member.Endpoint))]);

    public JoinOffer CreateOffer(IPAddress newcomer)
    {
        var history = follower.Store.History;
        byte[] bundle;
        if (history.Head.Bundle.Length > 0)
        {
            using var stored = follower.Store.OpenBundle(history.Head.Bundle);
            bundle = new byte[stored.Length];
            stored.ReadExactly(bundle);
        }
        else
        {
            var reader = reloader.CreateReader().WithUndecided();
            bundle = RevisionJson.Encode(BundleBuilder.Build(Export(), reloader.Loaded, reader, KeptFiles.None));
            history = history with { Revisions = [Revision.OwnFiles with { Number = 1, Bundle = ConfigBundle.IdOf(bundle) }] };
        }

        return new JoinOffer(reloader.Current.Cluster.Name, WriteNodeFile(newcomer), history, bundle, [.. network.Members])
        {
            Roster = reloader.Members.Current.Members,
        };
    }

    public void RecordEvent(string text) => node.RecordEvent(text);

    public async Task PublishAsync()
    {
        await _publishing.WaitAsync();
        try
        {
            if (follower.Store.History.Head.Bundle.Length > 0)
                return;
            var options = new RolloutOptions(Revision.JoinIssuer, _ => { }) { Watches = network.Members.Count > 1 };
            var result = await coordinator.ApplyAsync(Export, options);
            if (!result.Ok)
                throw new RevisionException($"the inviting node cannot share its configuration: {result.Text}");
        }
        finally
        {
            _publishing.Release();
        }
    }

    private ConfigText Export() => ConfigLoader.FromText("node.conf", coordinator.Export());

    private string WriteNodeFile(IPAddress newcomer)
    {
        var own = reloader.Loaded.Own!;
        var address = reloader.Current.Services.Node.Address;
        // Listeners on this node's address move to the address of the new node.
        var listeners = (own.Root.Find(["ha", "admin"]) is ConfigObject admin ? WrittenValue.FromTree(admin) : [])
            .Where(value => value.Path.Split('.')[^1] is "bind" or "host")
            .Where(value => IPEndPoint.TryParse(value.Value, out var endpoint) && endpoint.Address.Equals(address))
            .ToDictionary(value => value.Path, value => value.Value.Replace($"{address}", $"{newcomer}", StringComparison.Ordinal));

        // The other machine lacks this node's environment variables, so a text that may use them is replaced by its values.
        var source = own.LoadText() is { } loaded && !loaded.Files.Any(file => Substitutions.FindPaths(file.Text).Any()) ? loaded : null;
        var local = LocalKeys.Of(own.Root);
        var text = new StringBuilder(SourceText.Write(own.Root, source, path => !IsCopied(path)));
        foreach (var (key, value) in listeners)
            text.Append(key).Append(" = ").AppendLine(HoconText.Quote(value));
        return text.ToString();

        bool IsCopied(string[] path) => own.Root.Find(path) is ConfigObject { Fields.IsEmpty: false } block
            ? block.Fields.Any(field => IsCopied([.. path, field.Key]))
            : local.Contains(path) && !IsOfThisMachine(path);

        bool IsOfThisMachine(string[] path) => listeners.ContainsKey(string.Join('.', path))
            || path is ["ha", "node", "name" or "interface" or "address"] or ["ha", "cluster", "seeds" or "key"]
                or ["ha", "admin", "apply", "enabled"];
    }
}
