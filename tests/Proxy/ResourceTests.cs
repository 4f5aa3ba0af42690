using System.Net.Sockets;
using System.Runtime.InteropServices;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests;

[Collection(Exclusive.Name)]
[Trait("Tier", "Full")]
public sealed class ResourceTests
{
    private const int Requests = 10_000;
    private const int Sessions = 500;

    [Fact]
    public void Requests_and_sessions_allocate_no_memory_on_the_event_loop()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        Exchange(plane, listener, sessions: 50, requests: 100);
        var before = AllocatedOnLoop(plane);
        var overhead = AllocatedOnLoop(plane) - before;

        before = AllocatedOnLoop(plane);
        Exchange(plane, listener, Sessions, Requests);
        var allocated = AllocatedOnLoop(plane) - before - overhead;

        // The measurement posts work to the loop, so a few bytes may differ, and a garbage collection counts the thread's 8 kB buffer. One
        // object per session would be 12 kB or more.
        Assert.InRange(allocated, -1000, 10_000);
    }

    [Fact]
    public async Task Idle_sessions_hold_neither_buffers_nor_pipes()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);
        var before = Descriptors.Open();

        var pairs = Enumerable.Range(0, 100).Select(_ => (Client: plane.Connect(), Server: Accept(listener))).ToList();
        var bulk = new byte[1_000_000];
        foreach ((var from, var to) in pairs)
        {
            Task sending = DedicatedThread.Run(() => from.Send(bulk));
            for (var left = bulk.Length; left > 0;)
                left -= to.Receive(bulk, left, SocketFlags.None);
            await sending;
        }

        // Four descriptors per session, and the one pipe that all of them shared in turn.
        Assert.InRange(Descriptors.Open().Except(before).Count(), 400, 402);
        pairs.ForEach(pair =>
        {
            pair.Client.Dispose();
            pair.Server.Dispose();
        });
    }

    [Fact]
    public void Accepting_pauses_without_descriptors_and_resumes_later()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        Assert.Equal(0, getrlimit(NumberOfFiles, out var limit));

        try
        {
            LeaveDescriptors(limit, 0);
            client.Connect(plane.Endpoint);
            WaitUntil(() => plane.Www.AcceptPauses > 1, "a pause");
            Assert.Equal(0, plane.Www.Total);
        }
        finally
        {
            SetLimit(limit);
        }

        using var server = Accept(listener);
        server.SendText("after all");
        client.Expect("after all");
    }

    [Fact]
    public void Clients_wait_when_only_the_reserved_descriptors_are_left()
    {
        // Enough for one session at a time.
        using var plane = new ProxyFixture(loops: 1, descriptors: 200);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        var first = plane.Connect();
        using var served = Accept(listener);
        using var second = plane.Connect();
        WaitUntil(() => plane.Www.FullPauses > 0, "the second waits");
        Assert.Equal(1, plane.Www.Sessions);

        first.Dispose();
        served.Close();
        using var server = Accept(listener);
        server.SendText("your turn");
        second.Expect("your turn");
    }

    [Fact]
    public void Failed_epoll_registration_of_a_listener_is_retried_until_it_succeeds()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var bind = plane.Listen();
        bind.Blocking = false;
        using var file = File.OpenHandle("/dev/null");
        // epoll rejects this descriptor until it is replaced by a socket.
        var refused = dup((int)file.DangerousGetHandle());
        var frontend = new LoopFrontend(new(new SessionLimit()), plane.Frontend, plane.Plane.Loops[0], tls: null, ClientLimits.None);
        plane.Plane.RunOnEveryLoop((loop, _) => loop.Frontends.SetListener(frontend, refused));
        WaitUntil(() => frontend.Counters.Read(FrontendCounter.AcceptPauses) > 1, "two attempts");
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        client.Connect(bind.LocalEndPoint!);

        Assert.Equal(refused, dup2((int)bind.Handle, refused));

        using var server = Accept(listener);
    }

    [Fact]
    public void Session_logs_RC_when_no_file_descriptor_is_left_for_the_server_connection()
    {
        using var plane = new ProxyFixture(loops: 1, logSampling: 1);
        plane.UseServers(plane.Listen());
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
        {
            ReceiveTimeout = (int)TestTimeout.TotalMilliseconds,
        };
        Assert.Equal(0, getrlimit(NumberOfFiles, out var limit));
        try
        {
            // One, for the client's connection.
            LeaveDescriptors(limit, 1);
            client.Connect(plane.Endpoint);
            Assert.Matches(@" app/s1 0/-1/\d+ 0 RC ", plane.NextLogLine());
        }
        finally
        {
            SetLimit(limit);
        }

        client.ExpectReset();
    }

    [Fact]
    public void Request_gets_500_and_logs_RC_when_no_file_descriptor_is_left_for_the_server_connection()
    {
        using var plane = new HttpProxyFixture();
        var client = plane.Connect();
        WaitUntil(() => plane.Www.Sessions == 1, "the session");
        Assert.Equal(0, getrlimit(NumberOfFiles, out var limit));
        try
        {
            LeaveDescriptors(limit, 0);
            client.SendText(HttpProxyFixture.Get);
            Assert.StartsWith("HTTP/1.1 500 ", client.ReceiveToEnd());
        }
        finally
        {
            SetLimit(limit);
        }

        Assert.Matches(@" app/s1 \d+/\d+/-1/-1/\d+ 500 \d+ - - RC-- ", plane.NextLogLine());
    }

    private static long AllocatedOnLoop(ProxyFixture plane)
    {
        long bytes = 0;
        plane.Plane.RunOnEveryLoop((_, _) => bytes = GC.GetAllocatedBytesForCurrentThread());
        return bytes;
    }

    private static void Exchange(ProxyFixture plane, Socket listener, int sessions, int requests)
    {
        var bytes = new byte[100];
        for (var session = 0; session < sessions; session++)
        {
            using var client = plane.Connect();
            using var server = Accept(listener);
            for (var request = 0; request < requests / sessions; request++)
            {
                client.Send(bytes);
                server.Receive(bytes);
                server.Send(bytes);
                client.Receive(bytes);
            }
        }

        WaitUntil(() => plane.Www.Sessions == 0, "all sessions to end");
    }

    private static void LeaveDescriptors(Limit limit, ulong count)
    {
        StartPoolThreads();
        SetLimit(limit with { Soft = LowestFreeDescriptor() + count });
    }

    // A new thread needs descriptors, and the process ends if the pool cannot start one. Idle pool threads stay for 20 s.
    private static void StartPoolThreads()
    {
        ThreadPool.GetMinThreads(out var count, out _);
        using var allStarted = new Barrier(count);
        Task.WaitAll(Enumerable.Range(0, count).Select(_ => Task.Run(() => allStarted.SignalAndWait(TestTimeout))));
    }

    private static void SetLimit(Limit limit) => Assert.Equal(0, setrlimit(NumberOfFiles, limit));

    private static ulong LowestFreeDescriptor()
    {
        using var probe = File.OpenRead("/dev/null");
        return (ulong)probe.SafeFileHandle.DangerousGetHandle();
    }

    private const int NumberOfFiles = 7;    // RLIMIT_NOFILE, include/uapi/asm-generic/resource.h

    [StructLayout(LayoutKind.Sequential)]
    private record struct Limit(ulong Soft, ulong Hard);

    [DllImport("libc")]
    private static extern int dup(int descriptor);

    [DllImport("libc")]
    private static extern int dup2(int from, int to);

    [DllImport("libc")]
    private static extern int getrlimit(int resource, out Limit limit);

    [DllImport("libc")]
    private static extern int setrlimit(int resource, in Limit limit);
}
