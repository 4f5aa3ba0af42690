using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Commands;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>
/// The stats socket's commands, with the names, replies and error messages of HAProxy 2.6 (management.txt, section 9.3). They share their
/// implementation with <c>pbm</c>, so changes of servers and frontends apply to all nodes.
/// </summary>
internal sealed class StatsSocketCommands
{
    // HAProxy's commands that a node lacks, by their first two words.
    private static readonly Dictionary<string, string> Alternatives = new()
    {
        ["get acl"] = "haactors lb route shows which rules match a request, and show acl lists the entries",
        ["set table"] = "haactors ban add blocks a client",
        ["set maxconn"] = "change the limit with haactors edit",
        ["set rate-limit"] = "change the limit with haactors edit",
        ["set ssl"] = "replace the certificate's file, which the node loads automatically",
        ["commit ssl"] = "replace the certificate's file, which the node loads automatically",
        ["show ssl"] = "haactors certificate show lists the certificates",
    };

    private readonly ImmutableArray<StatsSocketCommand> _all;

    public StatsSocketCommands(StatsSocketContext source)
    {
        var (tables, admin) = (new StatsSocketShowCommands(source), new StatsSocketAdminCommands(source));
        var servers = new StatsSocketServerCommands(source);
        var counts = new StatsSocketTableCommands(source);
        var info = new HaproxyInfo(source);
        StatsSocketCommand[] all =
        [
            new("add server <bk>/<srv> <addr>:<port>", "add a server, in maintenance", PbmLevel.Admin, servers.AddAsync),
            new("del server <bk>/<srv>", "remove an added server that is in maintenance", PbmLevel.Admin, servers.DeleteAsync),
            new("enable health <bk>/<srv>", "confirm that a server is checked", PbmLevel.Admin, servers.EnableHealthAsync),
            new("clear counters [all]", "reset the maximum values, or all counters", PbmLevel.Operator, admin.ClearCountersAsync),
            new(
                "disable frontend <frontend>",
                "stop accepting connections on a frontend",
                PbmLevel.Admin,
                (words, _) => admin.SetFrontendAsync(words, enable: false)),
            new(
                "disable server <bk>/<srv>",
                "put a server into maintenance",
                PbmLevel.Admin,
                (words, _) => admin.SetStateAsync(words, "maint")),
            new(
                "enable frontend <frontend>",
                "resume accepting connections on a frontend",
                PbmLevel.Admin,
                (words, _) => admin.SetFrontendAsync(words, enable: true)),
            new(
                "enable server <bk>/<srv>",
                "end a server's maintenance",
                PbmLevel.Admin,
                (words, _) => admin.SetStateAsync(words, "ready")),
            new("experimental-mode [on|off]", "no effect: no command is experimental", PbmLevel.Admin, (_, _) => Task.FromResult("")),
            new("get weight <bk>/<srv>", "show a server's current and configured weight", PbmLevel.User, admin.GetWeightAsync),
            new(
                "operator",
                "lower this session to the operator level",
                PbmLevel.Operator,
                (_, session) => LowerLevel(session, PbmLevel.Operator)),
            new(
                "set server <bk>/<srv> [state|weight|addr]",
                "change a server's state, weight or address",
                PbmLevel.Admin,
                admin.SetServerAsync),
            new("set timeout cli <delay>", "set the idle timeout of this session", PbmLevel.User, SetTimeout),
            new("set weight <bk>/<srv> <weight>", "change a server's weight", PbmLevel.Admin, admin.SetWeightAsync),
            new("show backend", "list the backends", PbmLevel.User, tables.ShowBackendsAsync),
            new(
                "show cli level",
                "show the access level of this session",
                PbmLevel.User,
                (_, session) => Task.FromResult($"{session.Level.ToString().ToLowerInvariant()}\n")),
            new("show errors", "explain where invalid requests are logged", PbmLevel.Operator, (_, _) => Task.FromResult(
                "Invalid requests are not captured; the session log has a line for each.\n")),
            new("show info [typed|json]", "show information about the node and its process", PbmLevel.User, info.ShowAsync),
            new("show servers conn [<backend>]", "show the connection counts of servers", PbmLevel.User, tables.ShowConnectionsAsync),
            new("show servers state [<backend>]", "show the state and weight of servers", PbmLevel.User, tables.ShowServersStateAsync),
            new("show sess [<id>]", "list the open sessions of this node", PbmLevel.Operator, tables.ShowSessionsAsync),
            new(
                "show stat [<iid>|<proxy> <type> <sid>] [typed|json|no-maint|up]",
                "show the counters of frontends, backends and servers",
                PbmLevel.User,
                tables.ShowStatAsync),
            new("show table [<table>] [<filter>]", "list the tables, or the entries of one", PbmLevel.Operator, counts.ShowAsync),
            new("clear table <table> [<filter>]", "delete stick entries and rates on this node", PbmLevel.Admin, counts.ClearAsync)
            {
                IsStricterThanHaproxy = true,
            },
            .. StatsSocketListCommands.ListAll(source),
            new("shutdown session <id>", "end a session", PbmLevel.Admin, admin.KillSessionAsync),
            new(
                "shutdown sessions server <bk>/<srv>",
                "end all sessions of a server on this node",
                PbmLevel.Admin,
                admin.KillSessionsAsync),
            new("user", "lower this session to the user level", PbmLevel.User, (_, session) => LowerLevel(session, PbmLevel.User)),
            new(
                "help [<command>]",
                "list all commands, or those with this prefix",
                PbmLevel.User,
                (words, session) => Task.FromResult(FormatHelp(words, session.Level))),
            new("prompt", "toggle interactive mode", PbmLevel.User, TogglePrompt),
            new("quit", "close the connection", PbmLevel.User, Quit),
        ];
        _all = [.. all];
    }

    /// <summary>Returns the command's reply, without the empty line that ends it. Never throws.</summary>
    public async Task<string> RunAsync(string[] words, StatsSocketSessionState session)
    {
        if (_all.FirstOrDefault(command => command.Matches(words)) is not { } found)
            return FormatUnknownCommand(words, session.Level);
        // Tools compare the first line with HAProxy's.
        if (found.IsStricterThanHaproxy && found.Level > session.SocketLevel)
            return "Permission denied\nThis command needs ha.admin.haproxy-socket.level = admin.\n";
        if (!session.Permits(found.Level))
            return "Permission denied\n";
        try
        {
            return await found.Run(words[found.Name.Length..], session);
        }
        catch (StatsSocketCommandException error)
        {
            return $"{error.Message}\n";
        }
        catch (RejoiningException)
        {
            return "This node is rejoining its cluster. Try again shortly.\n";
        }
        catch (WorkerSilentException error)
        {
            return $"{char.ToUpperInvariant(error.Message[0])}{error.Message[1..]}.\n";
        }
        catch (AskTimeoutException)
        {
            return "This node did not respond in time.\n";
        }
    }

    /// <summary>Reports a command that has not arrived whole, and does not run.</summary>
    public void Skip(string[] words, StatsSocketSessionState session)
    {
        if (_all.FirstOrDefault(command => command.Matches(words)) is { } found && session.Permits(found.Level))
            found.Skip?.Invoke(words[found.Name.Length..]);
    }

    private static Task<string> LowerLevel(StatsSocketSessionState session, PbmLevel level)
    {
        session.Level = level;
        return Task.FromResult("");
    }

    private static Task<string> TogglePrompt(string[] words, StatsSocketSessionState session)
    {
        session.Prompts = !session.Prompts;
        return Task.FromResult("");
    }

    private static Task<string> Quit(string[] words, StatsSocketSessionState session)
    {
        session.IsOver = true;
        return Task.FromResult("");
    }

    /// <summary>As in HAProxy, a delay without a unit is in seconds.</summary>
    private static Task<string> SetTimeout(string[] words, StatsSocketSessionState session)
    {
        var given = words.FirstOrDefault("");
        if (!Durations.TryParse(given.All(char.IsAsciiDigit) ? $"{given}s" : given, out var timeout)
            || timeout < TimeSpan.FromSeconds(1)
            || timeout > TimeSpan.FromHours(1))
        {
            throw new StatsSocketCommandException("Invalid timeout value.");
        }

        session.Timeout = timeout;
        return Task.FromResult("");
    }

    private string FormatUnknownCommand(string[] words, PbmLevel level)
    {
        var name = string.Join(' ', words.Take(2));
        if (Alternatives.TryGetValue(name, out var alternative))
            return $"Unknown command '{name}'. Instead: {alternative}.\n";
        var near = _all.Where(command => words.Length > 0 && command.Name[0] == words[0]).ToList();
        return near.Count > 0
            ? $"Unknown command, but maybe one of the following ones is a better match:\n{FormatList(near, level)}"
            : $"Unknown command. Please enter one of the following commands only:\n{FormatList(_all, level)}";
    }

    private string FormatHelp(string[] words, PbmLevel level)
    {
        var prefix = string.Join(' ', words);
        return "The following commands are valid at this level:\n"
            + $"{FormatList(_all.Where(command => string.Join(' ', command.Name).StartsWith(prefix, StringComparison.Ordinal)), level)}";
    }

    private static string FormatList(IEnumerable<StatsSocketCommand> commands, PbmLevel level) =>
        string.Concat(commands.Where(command => command.Level <= level).Select(command => $"  {command.Usage,-39} : {command.Meaning}\n"));
}
