using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Http;

/// <summary>What <see cref="StreamAccess"/> needs of an admitted request. It keeps no rules or lists of its configuration.</summary>
internal sealed class StreamGrant
{
    private readonly string _user;
    private readonly List<(string Rule, string Hash)> _logins = [];

    public StreamGrant(RequestContext request)
    {
        Frontend = request.Frontend;
        Site = request.Site?.Settings.Name;
        Backend = request.BackendName;
        Path = request.Head.Path(request.Bytes).ToArray();
        _user = Encoding.UTF8.GetString(request.User ?? []);
        foreach (var rule in request.Logins)
        {
            if (rule.Compiled.Users is { } users && users.Hashes.TryGetValue(_user, out var hash))
                _logins.Add((rule.Source.Description, hash));
        }
    }

    /// <summary>The latest configuration that has judged the stream.</summary>
    public LoopFrontend Frontend { get; set; }

    public string? Site { get; }

    public string? Backend { get; }

    public byte[] Path { get; }

    public bool HasPassed(CompiledRule rule) => _logins.Exists(login => login.Rule == rule.Source.Description);

    /// <summary>True if the list has the user, with a hash that the client's password has matched.</summary>
    public bool IsUserOf(UserList users) => users.Hashes.TryGetValue(_user, out var hash) && _logins.Exists(login => login.Hash == hash);
}
