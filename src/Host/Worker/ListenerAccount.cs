using System.Net;
using HaActors.Net.Native.Network;
using HaActors.Net.Native.Sandbox;
using HaActors.Proxy.Sandbox;

namespace HaActors.Host.Worker;

/// <summary>Chooses the <see cref="ListenerOwner"/>: the worker's account, which routing and firewall rules must admit anyway.</summary>
internal static class ListenerAccount
{
    // The default of net.ipv4.ip_unprivileged_port_start.
    private const int FirstUnprivilegedPort = 1024;

    private static readonly (string Name, (uint User, uint Group) Account) Worker = Confinement.FindAccount();

    public static uint For(IPEndPoint endpoint) =>
        Credentials.IsRoot ? Choose(Worker.Name, Worker.Account.User, endpoint.Port) : ListenerOwner.Unchanged;

    /// <summary>Other programs run as nobody too, and could share each of its ports that they may bind.</summary>
    internal static uint Choose(string workerName, uint workerId, int port) =>
        workerName == Confinement.OwnAccount || port < FirstUnprivilegedPort ? workerId : ListenerOwner.Reserved;
}
