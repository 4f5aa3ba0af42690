using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Host.Commands;
using HaActors.Host.Config;

namespace HaActors.Host.Haproxy;

/// <summary>
/// The commands of the statistics socket, with the names, answers and refusals of HAProxy 2.6 (management.txt, section 9.3). What they do is done as for
/// <c>pbm</c>, so it holds on all nodes.
/// </summary>
internal sealed class HaproxyCommands
{
    private readonly ImmutableArray<HaproxyCommand> _all;

    public HaproxyCommands(HaproxySource source)
    {
        var (tables, orders) = (new HaproxyTables(source), new HaproxyOrders(source));
        var info = new HaproxyInfo(source);
        HaproxyCommand[] all =
        [
            new("clear counters [all]", "begin anew with the largest values, or with all counters", PbmLevel.Operator, orders.ClearCountersAsync),
            new("disable frontend <frontend>", "have a frontend listen no more", PbmLevel.Admin, (words, _) => orders.SetFrontendAsync(words, enable: false)),
            new("disable server <bk>/<srv>", "put a server into maintenance", PbmLevel.Admin, (words, _) => orders.SetStateAsync(words, "maint")),
            new("enable frontend <frontend>", "have a frontend listen again", PbmLevel.Admin, (words, _) => orders.SetFrontendAsync(words, enable: true)),
            new("enable server <bk>/<srv>", "end a server's maintenance", PbmLevel.Admin, (words, _) => orders.SetStateAsync(words, "ready")),
            new("get weight <bk>/<srv>", "a server's weight, now and as configured", PbmLevel.User, orders.GetWeightAsync),
            new("operator", "have the rights of an operator from now on", PbmLevel.Operator, (_, talk) => Lower(talk, PbmLevel.Operator)),
            new("set server <bk>/<srv> [state|weight]", "change a server's state or weight", PbmLevel.Admin, orders.SetServerAsync),
            new("set timeout cli <delay>", "how long this client may be silent", PbmLevel.User, SetTimeout),
            new("set weight <bk>/<srv> <weight>", "change a server's weight", PbmLevel.Admin, orders.SetWeightAsync),
            new("show backend", "names of the backends", PbmLevel.User, tables.BackendsAsync),
            new("show cli level", "what this client may do", PbmLevel.User, (_, talk) => Task.FromResult($"{talk.Level.ToString().ToLowerInvariant()}\n")),
            new("show errors", "where requests that were none can be seen", PbmLevel.Operator, (_, _) => Task.FromResult("No request is kept; the session log has a line for each that was none.\n")),
            new("show info [typed|json]", "the node and its process", PbmLevel.User, info.ShowAsync),
            new("show servers conn [<backend>]", "connections of the servers", PbmLevel.User, tables.ConnectionsAsync),
            new("show servers state [<backend>]", "state and weight of the servers", PbmLevel.User, tables.StatesAsync),
            new("show sess [<id>]", "open sessions of this node", PbmLevel.Operator, tables.SessionsAsync),
            new("show stat [<iid>|<proxy> <type> <sid>] [typed|json|no-maint|up]", "counters of frontends, backends and servers", PbmLevel.User, tables.StatisticsAsync),
            new("show table [<backend>]", "stick tables, or the entries of one", PbmLevel.Operator, tables.SticksAsync),
            new("shutdown session <id>", "end a session", PbmLevel.Admin, orders.KillSessionAsync),
            new("shutdown sessions server <bk>/<srv>", "end all sessions of a server on this node", PbmLevel.Admin, orders.KillSessionsAsync),
            new("user", "have the rights of a user from now on", PbmLevel.User, (_, talk) => Lower(talk, PbmLevel.User)),
            new("help [<command>]", "list the commands, or those that begin so", PbmLevel.User, (words, talk) => Task.FromResult(Help(words, talk.Level))),
            new("prompt", "begin or end a conversation of several lines", PbmLevel.User, Prompt),
            new("quit", "end the connection", PbmLevel.User, Quit),
        ];
        _all = [.. all];
    }

    /// <summary>What a command answers; HAProxy's client adds an empty line. Never throws.</summary>
    public async Task<string> RunAsync(string[] words, HaproxyTalk talk)
    {
        if (_all.FirstOrDefault(command => command.IsNamedBy(words)) is not { } found)
            return Unknown(words, talk.Level);
        if (found.Level > talk.Level)
            return "Permission denied\n";
        try
        {
            return await found.Run(words[found.Name.Length..], talk);
        }
        catch (HaproxyRefusal refusal)
        {
            return $"{refusal.Message}\n";
        }
        catch (RejoiningException)
        {
            return "This node is rejoining its cluster. Try again shortly.\n";
        }
        catch (AskTimeoutException)
        {
            return "This node did not answer in time.\n";
        }
    }

    private static Task<string> Lower(HaproxyTalk talk, PbmLevel level)
    {
        talk.Level = level;
        return Task.FromResult("");
    }

    private static Task<string> Prompt(string[] words, HaproxyTalk talk)
    {
        talk.Prompts = !talk.Prompts;
        return Task.FromResult("");
    }

    private static Task<string> Quit(string[] words, HaproxyTalk talk)
    {
        talk.IsOver = true;
        return Task.FromResult("");
    }

    /// <summary>Without a unit, the delay is in seconds, as HAProxy has it here.</summary>
    private static Task<string> SetTimeout(string[] words, HaproxyTalk talk)
    {
        var given = words.FirstOrDefault("");
        if (!Durations.TryParse(given.All(char.IsAsciiDigit) ? $"{given}s" : given, out var timeout) || timeout < TimeSpan.FromSeconds(1) || timeout > TimeSpan.FromHours(1))
            throw new HaproxyRefusal("Invalid timeout value.");
        talk.Timeout = timeout;
        return Task.FromResult("");
    }

    private string Unknown(string[] words, PbmLevel level)
    {
        var near = _all.Where(command => words.Length > 0 && command.Name[0] == words[0]).ToList();
        return near.Count > 0
            ? $"Unknown command, but maybe one of the following ones is a better match:\n{Listed(near, level)}"
            : $"Unknown command. Please enter one of the following commands only:\n{Listed(_all, level)}";
    }

    private string Help(string[] words, PbmLevel level)
    {
        var asked = string.Join(' ', words);
        return $"The following commands are valid at this level:\n{Listed(_all.Where(command => string.Join(' ', command.Name).StartsWith(asked, StringComparison.Ordinal)), level)}";
    }

    private static string Listed(IEnumerable<HaproxyCommand> commands, PbmLevel level) =>
        string.Concat(commands.Where(command => command.Level <= level).Select(command => $"  {command.Usage,-39} : {command.Meaning}\n"));
}
