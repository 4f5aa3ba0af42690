using System.Collections.Immutable;
using System.Text;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Reads and validates <c>waiting-room</c> and its options.</summary>
internal static class WaitingRoomReader
{
    /// <summary>Returns null if the route has no waiting room.</summary>
    public static WaitingRoomSettings? Read(Section route)
    {
        var isOn = route.GetBool("waiting-room");
        var file = route.GetScalar("waiting-room-page") is { Text.Length: > 0 } named ? named : null;
        var conditions = route.GetList("waiting-room-admit").RemoveAll(line => line.Text.Length == 0);
        if (isOn)
        {
            var page = file is null ? "" : ErrorPages.ReadHtml(route.Reading, file, "waiting-room-page");
            return new WaitingRoomSettings([.. Encoding.UTF8.GetBytes(page)])
            {
                Admitted = conditions.IsEmpty ? null : ReadConditions(conditions, route),
            };
        }

        if (file is not null)
            RejectWithoutRoom(route, "waiting-room-page");
        if (!conditions.IsEmpty)
            RejectWithoutRoom(route, "waiting-room-admit");
        return null;
    }

    /// <param name="key">The route's <c>waiting-room</c>.</param>
    public static void Validate(BackendSettings backend, ConfigValue key, ConfigReadContext reading)
    {
        var servers = backend.Discovery is null ? backend.Servers : backend.Servers.Add(backend.ServerDefaults);
        if (servers.Any(server => server.MaxConnections == 0))
        {
            reading.Fail(key, $"needs maxconn for all servers of {backend.Title}: the number of requests that each can work on at once. "
                + "Set maxconn or waiting-room = off there");
        }
    }

    // A site may set the key for those of its paths that have a room.
    private static void RejectWithoutRoom(Section route, string key)
    {
        if (route.FindOwn(key) is { } value && route.FindOwn("paths") is null)
            route.Reading.Fail(value, "needs waiting-room = on");
    }

    private static HttpCondition.Any ReadConditions(ImmutableArray<ConfigScalar> lines, Section route)
    {
        var acls = AclReader.WithoutNames(route);
        var conditions = lines.Select(acls.WithoutSkippedFiles).Select(line => acls.Parse(line, onFile => Parse(line.Text, onFile)));
        return new HttpCondition.Any([.. conditions.OfType<HttpCondition>()]);
    }

    private static HttpCondition Parse(string text, Action<string> onFile)
    {
        if (text.TrimStart().StartsWith('{'))
            throw new FormatException("must be a condition without braces, such as \"cookie(sessionid)\"");
        var condition = ConditionTable.Parse([.. RuleTokenizer.Split(text)!], onFile);
        foreach (var leaf in condition.Leaves)
        {
            RuleReader.ValidateConditionScope(leaf, RuleKind.Request);
            if (leaf is not (HttpCondition.Text or HttpCondition.HeaderCount or HttpCondition.HeaderNumber or HttpCondition.Source))
                throw new FormatException("must test the request or its client's address, such as \"cookie(sessionid)\"");
        }

        return condition;
    }
}
