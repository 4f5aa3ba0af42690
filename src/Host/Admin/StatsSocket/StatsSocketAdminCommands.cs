using System.Collections.Immutable;
using System.Globalization;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>The stats socket's commands that make changes. Each replies with nothing on success, or with an error message.</summary>
internal sealed class StatsSocketAdminCommands(StatsSocketContext source)
{
    private const string NoServer = "No such server.";
    private const int MaxWeight = 256;

    public async Task<string> SetServerAsync(string[] words, StatsSocketSessionState session)
    {
        var server = await FindServerAsync(words);
        return words.ElementAtOrDefault(1) switch
        {
            "state" => words.ElementAtOrDefault(2) is "ready" or "drain" or "maint"
                ? await UpdateServerAsync(server, words[2], "")
                : throw new StatsSocketCommandException("'set server <srv> state' expects 'ready', 'drain' and 'maint'."),
            "addr" => await new StatsSocketServerCommands(source).SetAddressAsync(server.Backend, server.Name, words[2..]),
            "weight" => await UpdateServerAsync(server, "", ParseWeight(words.ElementAtOrDefault(2), server)),
            "health" or "agent" => throw new StatsSocketCommandException(
                $"The {words[1]} state of a server is set by its checks; use 'state' instead."),
            _ => throw new StatsSocketCommandException("usage: set server <backend>/<server> state | weight | addr"),
        };
    }

    /// <param name="state">ready or maint.</param>
    public async Task<string> SetStateAsync(string[] words, string state) =>
        await UpdateServerAsync(await FindServerAsync(words), state, "");

    public async Task<string> SetWeightAsync(string[] words, StatsSocketSessionState session)
    {
        var server = await FindServerAsync(words);
        return await UpdateServerAsync(server, "", ParseWeight(words.ElementAtOrDefault(1), server));
    }

    public async Task<string> GetWeightAsync(string[] words, StatsSocketSessionState session)
    {
        var server = await FindServerAsync(words);
        return $"{server.Weight} (initial {server.InitialWeight})\n";
    }

    public async Task<string> SetFrontendAsync(string[] words, bool enable)
    {
        if (words.Length == 0)
            throw new StatsSocketCommandException("A frontend name is expected.");
        if (!(await source.ReadStatsAsync()).Lines
            .Any(line => line.GetValue("svname") == "FRONTEND" && line.GetValue("pxname") == words[0]))
        {
            throw new StatsSocketCommandException("No such frontend.");
        }
        // Query the frontend's admin state directly, because the status in the statistics may be a second old.
        var last = await source.RequiredConsole.Ask<AdminMessages.FrontendAdminState>(new AdminMessages.GetFrontendAdminState(words[0]));
        if (enable == (last.State == AdminState.Ready))
            throw new StatsSocketCommandException($"All sockets are already {(enable ? "enabled" : "disabled")}.");
        return ThrowIfFailed(await source.RequiredConsole.SetFrontendAsync(words[0], enable ? "ready" : "drain"));
    }

    public async Task<string> KillSessionAsync(string[] words, StatsSocketSessionState session)
    {
        if (words.Length == 0)
            throw new StatsSocketCommandException("Session pointer expected (use 'show sess').");
        var killed = StatsSocketShowCommands.ParseSessionId(words[0]) is { } id
            ? await source.RequiredConsole.KillSessionsAsync(id.ToString(CultureInfo.InvariantCulture), "", "", "")
            : null;
        return killed is { Ok: true } ? "" : throw new StatsSocketCommandException("No such session (use 'show sess').");
    }

    public async Task<string> KillSessionsAsync(string[] words, StatsSocketSessionState session)
    {
        var server = await FindServerAsync(words);
        // Having no sessions to kill is not an error here.
        await source.RequiredConsole.KillSessionsAsync("", "", server.Backend, server.Name);
        return "";
    }

    public async Task<string> ClearCountersAsync(string[] words, StatsSocketSessionState session)
    {
        var all = words.FirstOrDefault() == "all";
        if (all && session.Level < Config.PbmLevel.Admin)
            throw new StatsSocketCommandException("Permission denied");
        await source.RequiredConsole.Ask<AdminMessages.ChangeResult>(AdminMessages.ResetPeaks.Instance);
        await source.RequiredConsole.SettleAsync();
        if (all)
            await source.ClearCountersAsync();
        return "";
    }

    /// <summary>
    /// Finds the server that the first word specifies, in the form BACKEND/SERVER. Either part can be a numeric id, written as #ID.
    /// </summary>
    private async Task<Server> FindServerAsync(string[] words)
    {
        var (backend, server) = source.ResolveServer(words.FirstOrDefault());
        var read = await source.ReadStatsAsync();
        var lines = read.Lines.Where(line => line.GetValue("svname") != "FRONTEND" && IsNamed(line, backend, "pxname", "iid")).ToList();
        if (lines.Count == 0)
            throw new StatsSocketCommandException("No such backend.");
        var found = lines.FirstOrDefault(line => line.GetValue("svname") != "BACKEND" && IsNamed(line, server, "svname", "sid"));
        if (found.IsDefault)
            throw new StatsSocketCommandException(NoServer);
        var name = new ServerName(found.GetValue("pxname"), found.GetValue("svname"));
        return new Server(name.Backend, name.Server, found.GetValue("uweight"), read.Servers[name].InitialWeight);
    }

    private static bool IsNamed(ImmutableArray<string> line, string name, string nameColumn, string idColumn) =>
        name.StartsWith('#') ? line.GetValue(idColumn) == name[1..] : line.GetValue(nameColumn) == name;

    private async Task<string> UpdateServerAsync(Server server, string state, string weight)
    {
        ThrowIfFailed(await source.RequiredConsole.SetServerAsync(server.Backend, server.Name, state, weight));
        if (state.Length > 0)
            source.Drains.OnStateSet(server.Backend, server.Name, state);
        return "";
    }

    /// <summary>Parses an absolute weight, or a percentage of the configured weight.</summary>
    private static string ParseWeight(string? given, Server server)
    {
        if (string.IsNullOrEmpty(given))
            throw new StatsSocketCommandException("Require <weight> or <weight%>.");
        if (!int.TryParse(given.TrimEnd('%'), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var weight))
            throw new StatsSocketCommandException("Weight must be a whole number, with or without '%'.");
        if (given.EndsWith('%'))
        {
            if (weight < 0)
                throw new StatsSocketCommandException("Relative weight must be positive.");
            weight = (int)Math.Min(MaxWeight, (long)weight * server.InitialWeight / 100);
        }

        return weight is >= 0 and <= MaxWeight
            ? weight.ToString(CultureInfo.InvariantCulture)
            : throw new StatsSocketCommandException("Absolute weight can only be between 0 and 256 inclusive.");
    }

    private static string ThrowIfFailed(CommandResult result) => result.Ok ? "" : throw new StatsSocketCommandException(result.Text);

    private sealed record Server(string Backend, string Name, string Weight, int InitialWeight);
}
