using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Bench.Idle;
using HaActors.Lab.Network;

namespace HaActors.Bench.Failover;

/// <summary>The time from the loss of a pair's owner until two HTTP clients get a response.</summary>
/// <param name="NewClient">For a client that tries a new connection every 10 ms.</param>
/// <param name="ConnectedClient">For a client that sends on its open connection, and like a browser reconnects after a reset.</param>
internal sealed record WebClientTrial(TimeSpan NewClient, TimeSpan ConnectedClient)
{
    private const int ConnectMilliseconds = 10;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    // Covers the first plan, the test of the relay and keepalived's second announcement.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(8);

    /// <summary>Starts a new pair, so that no earlier failure affects the result.</summary>
    public static WebClientTrial Run(IdleSite site)
    {
        site.Reset();
        foreach (var host in IdleSite.Hosts)
            site.Start(host, sites: 1);
        site.AwaitResponse(IdleSite.Vip);
        if (!SpinWait.SpinUntil(site.IsPair, Limit))
            throw new BenchException($"the hosts did not form a pair within {Limit.TotalSeconds} s");
        // The outage depends on the time since the last advert.
        Thread.Sleep(SettleTime + TimeSpan.FromSeconds(Random.Shared.NextDouble()));
        return LoseOwner(IdleSite.Hosts.Single(host => LabNetwork.ReadAddresses(host).Contains(IdleSite.Vip)));
    }

    private static WebClientTrial LoseOwner(string owner)
    {
        Socket? opened = null;
        NamespaceThread.Start(IdleSite.Client, () => opened = ConnectUntilServed()).Join();
        using var connection = opened!;
        LabNetwork.SetCable(owner, plugged: false);
        var watch = Stopwatch.StartNew();
        var newClient = TimeSpan.Zero;
        var visitor = NamespaceThread.Start(IdleSite.Client, () =>
        {
            ConnectUntilServed().Dispose();
            newClient = watch.Elapsed;
        });
        if (TryRequest(connection))
            throw new BenchException($"the open connection was not on the owner {owner}");
        NamespaceThread.Start(IdleSite.Client, () => ConnectUntilServed().Dispose()).Join();
        var connectedClient = watch.Elapsed;
        visitor.Join();
        return new WebClientTrial(newClient, connectedClient);
    }

    private static Socket ConnectUntilServed()
    {
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < Limit; Thread.Sleep(1))
        {
            // The send timeout also limits the connect.
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
            {
                SendTimeout = ConnectMilliseconds,
                ReceiveTimeout = (int)Limit.TotalMilliseconds,
            };
            if (TryRequest(socket))
                return socket;
            socket.Dispose();
        }

        throw new BenchException($"the VIP was not served within {Limit.TotalSeconds} s");
    }

    private static bool TryRequest(Socket socket)
    {
        try
        {
            if (!socket.Connected)
                socket.Connect(IPAddress.Parse(IdleSite.Vip), 80);
            return IdleSite.Request(socket);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
