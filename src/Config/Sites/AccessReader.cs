using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Reads <c>allow</c>, <c>deny</c> and <c>password-file</c>. A value that many routes inherit is read once.</summary>
internal sealed class AccessReader(ConfigReadContext reading)
{
    private readonly Dictionary<ConfigValue, ImmutableArray<IPNetwork>> _networks = [];
    private readonly Dictionary<ConfigScalar, UserList?> _users = [];

    /// <summary>Returns null if the list is empty, but not if it names an empty file.</summary>
    public ImmutableArray<IPNetwork>? ReadNetworks(Section route, string key)
    {
        if (route.GetList(key).IsEmpty)
            return null;
        var value = route.Find(key)!;
        if (!_networks.TryGetValue(value, out var networks))
            _networks[value] = networks = NetworkListReader.ReadNetworks(route, key);
        return networks;
    }

    /// <summary>Returns null after an error, or if an offline check skips the file.</summary>
    public UserList? ReadUsers(ConfigScalar file)
    {
        if (_users.TryGetValue(file, out var users) || (file.Text.StartsWith('/') && reading.TrySkip(file.Text)))
            return users;
        var call = new ActionSyntax([], RuleKind.BackendRequest, reading.UserLists, read => reading.RecordList(file.Path, read));
        users = RuleErrors.ParseOrReport(reading, file, () => AuthActions.FindUserList(call, file.Text));
        UserListReader.AdviseOnHashes(reading, file.Text, users);
        return _users[file] = users;
    }
}
