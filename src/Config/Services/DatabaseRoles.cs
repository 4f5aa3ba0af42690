using HaActors.Config.Syntax;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Services;

/// <summary>Refuses a database service that has several servers, and does not say which of them may take writes.</summary>
internal static class DatabaseRoles
{
    private const string Choices = """
            role = primary        one server takes the writes, and the others are its read-only replicas
            role = single-writer  one server at a time, of Galera or of a pair that replicates both ways
            role = any            every server gets clients, writes included; needs no account
        """;

    /// <param name="root">Has the entries that the services generate.</param>
    public static void Validate(List<Service> services, NodeConfiguration settings, ConfigObject root, ConfigReadContext reading)
    {
        foreach (var service in services.Where(service => service.Protocol.IsDatabase))
        {
            if (settings.Backends.FirstOrDefault(each => each.Name == service.BackendName) is not { } backend
                || (backend.Servers.Length < 2 && backend.Discovery is null)
                || backend.Servers.DefaultIfEmpty(backend.ServerDefaults).All(server => SelectsServers(backend, server))
                || root.Find(["ha", "backends", backend.Name, "check", "role"]) is not null
                || root.Find(["ha", "backend-defaults", "check", "role"]) is not null
                || root.Find(["ha", "check-defaults", "role"]) is not null)
            {
                continue;
            }

            var path = $"{service.Backend.Path}.role";
            var isPair = service.Protocol.Check == "mysql" && backend.Servers.Any(server => server.Backup);
            var line = $"{path} = {(isPair ? "single-writer" : "primary")}";
            if (DescribeMissingAccount(backend.Check?.Probe) is { } account)
                line += $" and {service.Backend.Path}.check{account}";
            reading.FailUndecided(
                path, null, $"must be set, because writes to several servers would split the data. Write {line}, or choose:\n{Choices}",
                service.Backend.Source);
        }
    }

    // A plain check passes if its login is rejected. With a role, that would take every server down.
    private static string? DescribeMissingAccount(ProbeSettings? probe) => probe switch
    {
        PostgresqlProbeSettings { Password: null } or MysqlProbeSettings { Password: null } =>
            " { user = NAME, password = SECRET } with an account of the database",
        RedisProbeSettings { Password: null } => ".password if Redis has one",
        _ => null,
    };

    // A request, a script or a program can ask for the role in its own way.
    private static bool SelectsServers(BackendSettings backend, ServerSettings server) =>
        backend.RoleOf(server) is { Required: not DatabaseRole.Any } or { Manager: not null }
        || backend.CheckOf(server)?.Probe is HttpProbeSettings or ScriptProbeSettings or ProgramProbeSettings;
}
