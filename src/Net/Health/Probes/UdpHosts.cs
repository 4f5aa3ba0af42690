using System.Net;

namespace HaActors.Net.Health.Probes;

/// <summary>Finds the <see cref="ClosedUdpPorts"/> of an address. They are kept for as long as a probe refers to them.</summary>
internal sealed class UdpHosts(TimeProvider time)
{
    private readonly Dictionary<IPAddress, WeakReference> _hosts = [];

    public ClosedUdpPorts Get(IPAddress address)
    {
        lock (_hosts)
        {
            if (_hosts.GetValueOrDefault(address)?.Target is ClosedUdpPorts known)
                return known;
            foreach (var freed in _hosts.Where(each => !each.Value.IsAlive))
                _hosts.Remove(freed.Key);
            var ports = new ClosedUdpPorts(time);
            _hosts[address] = new WeakReference(ports);
            return ports;
        }
    }
}
