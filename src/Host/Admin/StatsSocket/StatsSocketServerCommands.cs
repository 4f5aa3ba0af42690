using System.Net;
using HaActors.Host.Commands;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>
/// The stats socket's <c>add server</c>, <c>del server</c> and <c>set server addr</c>. The replies are the same as HAProxy's, because
/// scripts compare against that text.
/// </summary>
internal sealed class StatsSocketServerCommands(StatsSocketContext source)
{
    private ServerConsole Servers => new(source.RequiredConsole);

    /// <summary>As in HAProxy, the server starts in maintenance.</summary>
    public async Task<string> AddAsync(string[] words, StatsSocketSessionState session)
    {
        var (backend, name, existing) = Find(words);
        if (existing is not null)
            throw new StatsSocketCommandException("Already exists a server with the same name in backend.");
        if (words.Length < 2)
            throw new StatsSocketCommandException("'server' expects <name> and <addr>[:<port>] as arguments.");

        var options = new List<(string, string)>();
        for (var i = 2; i < words.Length; i++)
        {
            if (words[i] is "weight" or "maxconn" && i + 1 < words.Length)
                options.Add((words[i], words[++i]));
            else if (words[i] == "backup")
                options.Add(("backup", "yes"));
            else if (words[i] == "check")
                RequireCheck(backend.Check);
            else if (words[i] != "disabled")
                throw new StatsSocketCommandException($"Unsupported keyword '{words[i]}'. Use weight N, maxconn N, backup or check.");
        }

        return ReplyOrThrow(await Servers.AddAsync(backend.Name, name, words[1], "maint", options), "New server registered.\n");
    }

    public async Task<string> DeleteAsync(string[] words, StatsSocketSessionState session)
    {
        var (backend, server) = FindExisting(words);
        if ((await Servers.GetStatusAsync(backend.Name, server.Name)).Admin != AdminState.Maint)
            throw new StatsSocketCommandException("Only servers in maintenance mode can be deleted.");
        if (await Servers.CountSessionsAsync(backend.Name, server.Name) > 0)
            throw new StatsSocketCommandException("Server still has connections attached to it, cannot remove it.");
        return ReplyOrThrow(await Servers.RemoveAsync(backend.Name, server.Name), "Server deleted.\n");
    }

    /// <summary>
    /// HAProxy scripts send <c>enable health</c> after <c>add server</c>. It has no effect here, because a configured check always runs.
    /// </summary>
    public Task<string> EnableHealthAsync(string[] words, StatsSocketSessionState session)
    {
        var (backend, server) = FindExisting(words);
        RequireCheck(backend.CheckOf(server));
        return Task.FromResult("");
    }

    /// <param name="words">The words after <c>addr</c>.</param>
    public async Task<string> SetAddressAsync(string backend, string name, string[] words)
    {
        var (_, server) = FindExisting([$"{backend}/{name}"]);
        var (host, port) = words switch
        {
            [var address] => (address, $"{server.Port}"),
            [var address, "port", var number] => (address, number),
            _ => throw new StatsSocketCommandException("set server <b>/<s> addr requires an address and optionally a port."),
        };
        if (!IPAddress.TryParse(host, out _))
            throw new StatsSocketCommandException($"Invalid addr '{host}'");

        var reply = host == server.Host ? "no need to change the addr" : $"IP changed from '{server.Host}' to '{host}'";
        if (words.Length > 1)
            reply += port == $"{server.Port}" ? ", no need to change the port" : $", port changed from '{server.Port}' to '{port}'";
        var result = await Servers.SetAddressAsync(backend, name, host.Contains(':') ? $"[{host}]:{port}" : $"{host}:{port}");
        return ReplyOrThrow(result, $"{reply} by 'stats socket command'\n");
    }

    private (BackendSettings Backend, string Name, ServerSettings? Server) Find(string[] words)
    {
        var (backendName, name) = source.ResolveServer(words.FirstOrDefault());
        var backend = source.RequiredConsole.Settings.Backends.FirstOrDefault(each => each.Name == backendName)
            ?? throw new StatsSocketCommandException("No such backend.");
        return (backend, name, backend.Servers.FirstOrDefault(server => server.Name == name));
    }

    private (BackendSettings Backend, ServerSettings Server) FindExisting(string[] words) =>
        Find(words) is (var backend, _, { } server) ? (backend, server) : throw new StatsSocketCommandException("No such server.");

    private static void RequireCheck(CheckSettings? check)
    {
        if (check is null)
            throw new StatsSocketCommandException("The backend has no health check. Add a check block to its configuration.");
    }

    private static string ReplyOrThrow(CommandResult result, string text) =>
        result.Ok ? text : throw new StatsSocketCommandException(result.Text);
}
