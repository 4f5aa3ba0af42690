using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>Every new client is served while no node is impaired, also during commands, reloads and a blocked cluster port.</summary>
internal sealed class ClientsServed : Invariant
{
    public ClientsServed(Site site, FaultInjector faults)
        : base("clients are served", site) => site.Clients.Requested += (vip, failure) =>
        {
            if (failure is not null && faults.QuietFor > ElectionGrace)
                Fail($"a request to {vip.Name} failed: {failure}");
        };
}
