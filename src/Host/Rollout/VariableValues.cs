using System.Globalization;
using System.Text;
using HaActors.Config;
using HaActors.Config.Syntax;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;

namespace HaActors.Host.Rollout;

/// <summary>How a node's value of a variable relates to the sender's. The numbers are part of the wire format.</summary>
internal enum VariableState
{
    Unset = 0,
    Differs = 1,
    Same = 2,

    /// <summary>It became the same at a start, and no revision has had it since. No member has left since either.</summary>
    Rotated = 3,
}

/// <summary>
/// Decides the values of the environment variables in the shared text. The revision's value stays until all members have changed to the
/// same one, or a command names the variable. Thread-safe, except for <see cref="RecordAsync"/>.
/// </summary>
internal sealed class VariableValues(Reloader reloader, RevisionFollower follower, IRolloutNetwork network, IRolloutNode node)
{
    private volatile Known _known = new(null, "", []);

    /// <summary>The variables that this node sets to another value than the cluster's.</summary>
    public List<string> Differing =>
        [.. Shared.Where(each => reloader.ReadVariable(each.Key) is { } own && own != each.Value).Select(each => each.Key)];

    /// <summary>True if this node has a new value that waits for the other members.</summary>
    public bool HasRotation => Differing.Exists(name => FindRotation(name) is not null);

    private RevisionStore Store => follower.Store;

    /// <summary>The values in the latest revision.</summary>
    private Dictionary<string, string?> Shared
    {
        get
        {
            var own = reloader.Loaded.Own;
            var head = reloader.Loaded.Overlay is null ? "" : Store.History.Head.Bundle;
            if (_known is var known && ReferenceEquals(known.Own, own) && known.Bundle == head)
                return known.Values;
            var bundle = head.Length == 0 ? null : Store.Versions.TryRead(head);
            var values = bundle is { Text: { } text, Variables: { } all }
                ? all.IntersectBy(ListShared(ConfigLoader.FromText("", text)), each => each.Key).ToDictionary()
                : [];
            _known = new Known(own, head, values);
            return values;
        }
    }

    /// <summary>Stores the digests of this node's values, so that the next start notices a change.</summary>
    public async Task RecordAsync()
    {
        if (Shared.Count == 0 && Store.SeenVariables.Count == 0)
            return;
        var stored = Store.SeenVariables;
        Dictionary<string, string> next = [];
        foreach (var name in Shared.Keys)
        {
            var digest = DigestOf(name);
            if (stored.GetValueOrDefault(name)?.Split(' ')[0] is { } last && last != digest)
                next[name] = $"{digest} {Store.History.Head.Number} {string.Join(' ', await ListEndpointsAsync())}";
            else
                next[name] = FindRotation(name) is null ? digest : stored[name];
        }

        Store.SaveSeenVariables(next);
    }

    /// <summary>Returns <see cref="RolloutResponse.Variables"/>.</summary>
    public Dictionary<string, VariableState> Compare(RolloutRequest.CompareVariables request)
    {
        return request.Digests.ToDictionary(each => each.Key, each => StateOf(each.Key, each.Value));

        VariableState StateOf(string name, string digest)
        {
            if (reloader.ReadVariable(name) is null)
                return VariableState.Unset;
            if (DigestOf(name) != digest)
                return VariableState.Differs;
            return FindRotation(name)?.All(request.Endpoints.Contains) == true ? VariableState.Rotated : VariableState.Same;
        }
    }

    /// <summary>Returns the variables that all members, including stopped ones, have changed to this node's value.</summary>
    public async Task<List<string>> FindRotatedAsync()
    {
        var names = Differing;
        var members = network.Members;
        if (names.Count == 0 || (await ListEndpointsAsync()).Except(members.Select(member => member.Endpoint)).Any())
            return [];
        var states = await CompareAsync(names, members);
        return names.FindAll(name => states.All(each => each.GetValueOrDefault(name) >= VariableState.Same)
            && states.Any(each => each.GetValueOrDefault(name) == VariableState.Rotated));
    }

    /// <summary>Returns the variables that a member sets to another value than the cluster's.</summary>
    public async Task<List<string>> ListDisputedAsync()
    {
        var shared = Shared;
        var states = shared.Count > 0 ? await CompareAsync([.. shared.Keys], network.Members, name => DigestOfValue(shared[name])) : [];
        return [.. shared.Keys.Where(name => states.Any(each => each.GetValueOrDefault(name) == VariableState.Differs))];
    }

    /// <summary>
    /// Returns the current values for the variables of an earlier revision. One that the latest text lacks has the value on which all
    /// members agree, or else that of the last revision with it.
    /// </summary>
    public async Task<Dictionary<string, string?>> FindCurrentAsync(Dictionary<string, string?> earlier)
    {
        var values = earlier;
        foreach (var manifest in Store.History.Revisions.Select(each => Store.Versions.FindManifest(each.Bundle)).OfType<FileManifest>())
            values = TextVariables.Replace(values, manifest.Variables);
        var unused = earlier.Keys.Except(Store.Versions.FindManifest(Store.History.Head.Bundle)?.Variables.Keys.ToList() ?? []).ToList();
        var states = unused.Count > 0 ? await CompareAsync(unused, network.Members) : [];
        var agreed = unused.Where(name => states.Length > 0 && states.All(each => each.GetValueOrDefault(name) >= VariableState.Same));
        return TextVariables.Replace(values, agreed.ToDictionary(name => name, reloader.ReadVariable));
    }

    /// <summary>Returns the text with the cluster's values, and with this node's for the other variables.</summary>
    /// <param name="named">The variables that take this node's value in any case.</param>
    /// <param name="rotated">The same, if the text has them.</param>
    /// <exception cref="RevisionException">A name is unknown, or the members disagree about a variable that the cluster lacks.</exception>
    public async Task<ConfigText> AssignAsync(ConfigText text, IReadOnlyList<string> named, IReadOnlyList<string> rotated)
    {
        var names = ListShared(text);
        var shared = Shared;
        RevisionException.ThrowIfAny(
            from name in named.Except(names)
            select $"--variable {name}: must be a variable of a shared key: {string.Join(", ", names.DefaultIfEmpty("none"))}");
        var added = names.Except(shared.Keys).Except(named).ToList();
        var members = network.Members;
        var states = added.Count > 0 ? await CompareAsync(added, members) : [];
        RevisionException.ThrowIfAny(
            from name in added
            from member in members.Zip(states).Where(each => each.Second.GetValueOrDefault(name) == VariableState.Differs).Take(1)
            select $"${{{name}}} has another value on {member.First.Name} than on this node. Give all nodes the same value and restart "
                + $"them, or take this node's with config apply --variable {name}. {RolloutText.Unchanged}");

        var own = names.Select(name => KeyValuePair.Create(name, reloader.ReadVariable(name))).Where(each => each.Value is not null);
        var kept = shared.ExceptBy(named.Concat(rotated), each => each.Key).IntersectBy(names, each => each.Key);
        return text.WithVariables(kept.UnionBy(own, each => each.Key).ToDictionary());
    }

    private List<string> ListShared(ConfigText text) => TextVariables.ListShared(text, LocalKeys.Of(reloader.Loaded.Own!.Root));

    private static string DigestOfValue(string? value) => value is null ? "unset" : ConfigBundle.IdOf(Encoding.UTF8.GetBytes(value));

    private string DigestOf(string name) => DigestOfValue(reloader.ReadVariable(name));

    /// <summary>Returns the endpoints of the members at the time of this node's change. Null unless the change still waits.</summary>
    private string[]? FindRotation(string name)
    {
        if (Store.SeenVariables.GetValueOrDefault(name)?.Split(' ') is not [_, var number, .. var endpoints]
            || !int.TryParse(number, CultureInfo.InvariantCulture, out var changedAt))
        {
            return null;
        }

        // The value of a rollback stays.
        var own = reloader.ReadVariable(name);
        var wasInEffect = Store.History.Revisions.Where(revision => revision.Number >= changedAt)
            .Any(revision => Store.Versions.FindManifest(revision.Bundle)?.Variables.GetValueOrDefault(name) == own);
        return wasInEffect ? null : endpoints;
    }

    private async Task<IEnumerable<string>> ListEndpointsAsync()
    {
        var roster = await node.GetRosterAsync(reloader.Current.Services);
        return roster.CreateQuorum(network.Members, Store.History.Nodes).Nodes.Select(member => member.Endpoint);
    }

    /// <param name="digestOf">Null to compare with this node's values.</param>
    private Task<Dictionary<string, VariableState>[]> CompareAsync(
        List<string> names, IReadOnlyList<ClusterNode> members, Func<string, string>? digestOf = null)
    {
        var request = new RolloutRequest.CompareVariables(
            names.ToDictionary(name => name, digestOf ?? DigestOf), [.. members.Select(member => member.Endpoint)]);
        return Task.WhenAll(members.Select(async member => (await network.SendAsync(member, request)).Variables ?? []));
    }

    private sealed record Known(ConfigDocument? Own, string Bundle, Dictionary<string, string?> Values);
}
