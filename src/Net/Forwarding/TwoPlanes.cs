using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Proxy;
using HaActors.Net.Proxy.Tls;

namespace HaActors.Net.Forwarding;

/// <summary>The data plane of a node: frontends of mode kernel are Linux's, all others the proxy's. Both have all pools.</summary>
/// <param name="proxy">Is disposed of with this object, and so is the other one.</param>
public sealed class TwoPlanes(IDataPlane proxy, KernelForwarding kernel) : IDataPlane
{
    public ClientGuard Guard => proxy.Guard;

    public TicketKeyRing TicketKeys => proxy.TicketKeys;

    public void OpenFrontend(FrontendSettings frontend)
    {
        // The one that is to have the frontend begins before the other one ends, so that nobody is refused.
        if (frontend.Kernel is null)
        {
            proxy.OpenFrontend(frontend);
            kernel.Close(frontend.Name);
        }
        else
        {
            kernel.Open(frontend);
            proxy.CloseFrontend(frontend.Name);
        }

        Guard.ForwardedPorts = kernel.Ports;
    }

    public void CloseFrontend(string frontend)
    {
        kernel.Close(frontend);
        proxy.CloseFrontend(frontend);
        Guard.ForwardedPorts = kernel.Ports;
    }

    public void HoldBinds() => proxy.HoldBinds();

    public void ReleaseBinds() => proxy.ReleaseBinds();

    public void ReplacePool(ServerPool pool)
    {
        proxy.ReplacePool(pool);
        kernel.Replace(pool);
    }

    public int KillSessions(SessionFilter which, SessionOutcome outcome = SessionOutcome.Killed) => proxy.KillSessions(which, outcome) + kernel.End(which);

    public DataPlaneCounters Read()
    {
        var (read, passed) = (proxy.Read(), kernel.Read());
        if (passed == ForwardReading.None)
            return read;
        var frontends = passed.Frontends.ToDictionary(frontend => frontend.Frontend);
        var backends = passed.Servers.Keys.Select(server => server.Backend).ToHashSet();
        return read with
        {
            Frontends =
            [
                .. read.Frontends.Select(frontend => frontends.Remove(frontend.Frontend, out var more) ? Sum(frontend, more) : frontend),
                .. frontends.Values,
            ],
            Backends = [.. read.Backends.Select(backend => backends.Contains(backend.Backend) ? Sum(backend, passed) : backend)],
        };
    }

    public void SetStopping(bool isStopping) => proxy.SetStopping(isStopping);

    public ImmutableArray<SessionInfo> Sessions(SessionFilter which, int most) => proxy.Sessions(which, most);

    public IReadOnlyList<StickEntry> TakeStickChanges(int most) => proxy.TakeStickChanges(most);

    public StickPage ReadStick(string? backend, StickCursor from, int most) => proxy.ReadStick(backend, from, most);

    public IReadOnlyList<StickEntry> MergeStick(IReadOnlyCollection<StickEntry> entries) => proxy.MergeStick(entries);

    public IReadOnlyList<StickTableInfo> StickTables() => proxy.StickTables();

    public void ForgetMost() => proxy.ForgetMost();

    public void Dispose()
    {
        kernel.Dispose();
        proxy.Dispose();
    }

    private static FrontendCounters Sum(FrontendCounters one, FrontendCounters more) =>
        one with { Sessions = one.Sessions + more.Sessions, Total = one.Total + more.Total, IsOpen = one.IsOpen || more.IsOpen };

    private static BackendCounters Sum(BackendCounters one, ForwardReading more) => one with
    {
        Servers = [.. one.Servers.Select(server => more.Servers.GetValueOrDefault((server.Backend, server.Server)) is { Total: > 0 } passed ? Sum(server, passed) : server)],
    };

    private static ServerCounters Sum(ServerCounters one, ServerCounters more) => one with { Sessions = one.Sessions + more.Sessions, Total = one.Total + more.Total };
}
