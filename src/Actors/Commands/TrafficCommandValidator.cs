using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Discovery;
using HaActors.Net.Model;

namespace HaActors.Actors.Commands;

/// <summary>Validates operator commands for servers and frontends. Pure.</summary>
internal static class TrafficCommandValidator
{
    private const int MaxNames = 50;

    /// <summary>Returns the error, or null if the command is valid.</summary>
    public static string? Validate(NodeConfiguration settings, AdminMessages.SetServer command)
    {
        var map = ServiceMap.Of(settings);
        var backends = map.SelectBackends(command.Backend);
        var hasServers = map.SelectServers(command.Backend, command.Server).Count > 0;
        if (backends.Count == 0 && !hasServers)
            return $"there is no backend {command.Backend}; available: {List(settings.Backends.Select(each => map.TitleOf(each.Name)))}";
        if (!hasServers && command.Server.Length > 0)
        {
            var servers = map.SelectServers(command.Backend, "").Select(each => map.TitleOf(each.Backend, each.Server.Name));
            var kind = map.FindBackend(command.Backend) is null ? "site" : "backend";
            return $"{kind} {command.Backend} has no server {command.Server}; available: {List(servers)}";
        }

        var byUser = map.SelectServers(command.Backend, command.Server).Select(each => each.Backend)
            .FirstOrDefault(backend => map.FindBackend(backend)?.Balance == BalanceAlgorithm.User);
        if (byUser is not null && command.Weight >= 0)
            return $"{byUser} has balance = user, so its weights change only in the configuration; to empty a server, drain it";

        return command.State is null && command.Weight is null ? "specify --state ready|drain|maint or --weight 0-256" : null;
    }

    /// <summary>Returns the error, or null if the command is valid.</summary>
    public static string? Validate(NodeConfiguration settings, AdminMessages.SetFrontend command)
    {
        if (settings.Frontends.All(frontend => frontend.Name != command.Frontend))
            return $"there is no frontend {command.Frontend}; available: {string.Join(", ", settings.Frontends.Select(each => each.Name))}";

        return command.State == AdminState.Maint ? "the state of a frontend must be ready or drain; maint applies only to servers" : null;
    }

    /// <summary>Returns the error, or null if the command is valid.</summary>
    public static string? Validate(NodeConfiguration settings, ServerMessages.DrainAddress command)
    {
        var address = command.Address;
        if (ServiceMap.Of(settings).SelectAddress(address, command.OnlyBackends).Count > 0)
            return null;
        if (command.IsNew)
        {
            // Any other spelling would not match the server later.
            var isValid = new[] { address, $"{address}:1" }.Any(text => text.Equals(
                ServerEntry.TryParse(text)?.Address, StringComparison.OrdinalIgnoreCase));
            return isValid ? null : $"{address}: must be HOST:PORT or HOST, with an IPv6 address in brackets and in its shortest form";
        }

        var advice = command.Drain ? ". To drain a server before you add it, use --new" : "";
        return $"no server has the address or host {address}; available: "
            + List(settings.Backends.SelectMany(backend => backend.Servers, (_, server) => server.Address)) + advice;
    }

    private static string List(IEnumerable<string> names) => NameList.Format(names, MaxNames);
}
