using System.Collections.Immutable;
using System.Globalization;
using HaActors.Actors.Admin;
using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Net.Model;

namespace HaActors.Host.Haproxy;

/// <summary>The commands of the statistics socket that change something. Each answers nothing, or why not.</summary>
internal sealed class HaproxyOrders(HaproxySource source)
{
    private const string NoServer = "No such server.";
    private const int MostWeight = 256;

    public async Task<string> SetServerAsync(string[] words, HaproxyTalk talk)
    {
        var server = await ServerAsync(words);
        return words.ElementAtOrDefault(1) switch
        {
            "state" => words.ElementAtOrDefault(2) is "ready" or "drain" or "maint"
                ? await SetAsync(server, words[2], "")
                : throw new HaproxyRefusal("'set server <srv> state' expects 'ready', 'drain' and 'maint'."),
            "weight" => await SetAsync(server, "", WeightOf(words.ElementAtOrDefault(2), server)),
            "health" or "agent" => throw new HaproxyRefusal($"Checks and agents decide over the {words[1]} of a server; use 'state'."),
            _ => throw new HaproxyRefusal("usage: set server <backend>/<server> state | weight"),
        };
    }

    /// <param name="state">ready or maint.</param>
    public async Task<string> SetStateAsync(string[] words, string state) => await SetAsync(await ServerAsync(words), state, "");

    public async Task<string> SetWeightAsync(string[] words, HaproxyTalk talk)
    {
        var server = await ServerAsync(words);
        return await SetAsync(server, "", WeightOf(words.ElementAtOrDefault(1), server));
    }

    public async Task<string> GetWeightAsync(string[] words, HaproxyTalk talk)
    {
        var server = await ServerAsync(words);
        return $"{server.Weight} (initial {server.InitialWeight})\n";
    }

    public async Task<string> SetFrontendAsync(string[] words, bool enable)
    {
        if (words.Length == 0)
            throw new HaproxyRefusal("A frontend name is expected.");
        if (!(await source.ReadAsync()).Lines.Any(line => line.Of("svname") == "FRONTEND" && line.Of("pxname") == words[0]))
            throw new HaproxyRefusal("No such frontend.");
        // Not the status in the statistics, which may be a second old.
        var last = await source.Orders.Ask<AdminMessages.FrontendOrder>(new AdminMessages.GetFrontendOrder(words[0]));
        if (enable == (last.State == AdminState.Ready))
            throw new HaproxyRefusal($"All sockets are already {(enable ? "enabled" : "disabled")}.");
        return Answer(await source.Orders.SetFrontendAsync(words[0], enable ? "ready" : "drain"));
    }

    public async Task<string> KillSessionAsync(string[] words, HaproxyTalk talk)
    {
        if (words.Length == 0)
            throw new HaproxyRefusal("Session pointer expected (use 'show sess').");
        var killed = HaproxyTables.SessionOf(words[0]) is { } id ? await source.Orders.KillAsync(id.ToString(CultureInfo.InvariantCulture), "", "", "") : null;
        return killed is { Ok: true } ? "" : throw new HaproxyRefusal("No such session (use 'show sess').");
    }

    public async Task<string> KillSessionsAsync(string[] words, HaproxyTalk talk)
    {
        var server = await ServerAsync(words);
        // That there are none is no failure here.
        await source.Orders.KillAsync("", "", server.Backend, server.Name);
        return "";
    }

    public async Task<string> ClearCountersAsync(string[] words, HaproxyTalk talk)
    {
        var all = words.FirstOrDefault() == "all";
        if (all && talk.Level < Config.PbmLevel.Admin)
            throw new HaproxyRefusal("Permission denied");
        await source.Orders.Ask<AdminMessages.ChangeResult>(AdminMessages.ForgetMost.Instance);
        if (all)
            await source.ClearAsync();
        return "";
    }

    /// <summary>Finds the server that the first word names as BACKEND/SERVER. Either part can be #ID.</summary>
    private async Task<Server> ServerAsync(string[] words)
    {
        if (words.FirstOrDefault("").Split('/') is not [var backend, var server])
            throw new HaproxyRefusal("Require 'backend/server'.");
        var read = await source.ReadAsync();
        var lines = read.Lines.Where(line => line.Of("svname") != "FRONTEND" && IsNamed(line, backend, "pxname", "iid")).ToList();
        if (lines.Count == 0)
            throw new HaproxyRefusal("No such backend.");
        var found = lines.FirstOrDefault(line => line.Of("svname") != "BACKEND" && IsNamed(line, server, "svname", "sid"));
        if (found.IsDefault)
            throw new HaproxyRefusal(NoServer);
        var name = new ServerName(found.Of("pxname"), found.Of("svname"));
        return new Server(name.Backend, name.Server, found.Of("uweight"), read.Servers[name].InitialWeight);
    }

    private static bool IsNamed(ImmutableArray<string> line, string name, string nameColumn, string idColumn) =>
        name.StartsWith('#') ? line.Of(idColumn) == name[1..] : line.Of(nameColumn) == name;

    private async Task<string> SetAsync(Server server, string state, string weight) =>
        Answer(await source.Orders.SetServerAsync(server.Backend, server.Name, state, weight));

    /// <summary>A part of the configured weight, or the weight itself.</summary>
    private static string WeightOf(string? given, Server server)
    {
        if (string.IsNullOrEmpty(given))
            throw new HaproxyRefusal("Require <weight> or <weight%>.");
        if (!int.TryParse(given.TrimEnd('%'), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var weight))
            throw new HaproxyRefusal("Weight must be a whole number, with or without '%'.");
        if (given.EndsWith('%'))
        {
            if (weight < 0)
                throw new HaproxyRefusal("Relative weight must be positive.");
            weight = (int)Math.Min(MostWeight, (long)weight * server.InitialWeight / 100);
        }

        return weight is >= 0 and <= MostWeight
            ? weight.ToString(CultureInfo.InvariantCulture)
            : throw new HaproxyRefusal("Absolute weight can only be between 0 and 256 inclusive.");
    }

    private static string Answer(CommandResult result) => result.Ok ? "" : throw new HaproxyRefusal(result.Text);

    private sealed record Server(string Backend, string Name, string Weight, int InitialWeight);
}
