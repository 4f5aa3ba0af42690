using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Bench.Health;

namespace HaActors.Bench.Servers;

/// <summary>The servers and clients of one fault. Clients send at random times, whether or not earlier requests have ended.</summary>
/// <param name="schedule">Runs an action in the benchmark's network namespace, so many seconds after the fault begins.</param>
internal sealed class FaultSite(int number, FaultScenario fault, Action<double, Action> schedule)
{
    public const double WarmUpSeconds = 4;
    public const double WatchedSeconds = 20;

    public const int Users = 20;

    private const double PostShare = 0.2;

    private static readonly TimeSpan ClientTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, int> _runs = [];
    private readonly StickyUser[] _users = [.. Enumerable.Range(0, Users).Select(user => new StickyUser(user))];
    private readonly List<Task<(int Status, TimeSpan Time)>> _watched = [];

    public FaultScenario Fault => fault;

    public string Host => $"site{number}.test";

    public ModelServer[] Servers => field ??=
    [
        .. Enumerable.Range(0, fault.Servers)
            .Select(index => new ModelServer(new IPEndPoint(IPAddress.Parse($"10.77.9.{10 + (3 * number) + index}"), 8080), _runs)),
    ];

    public void At(double seconds, Action action) => schedule(seconds, action);

    /// <summary>Schedules the fault and the requests.</summary>
    /// <param name="rate">Requests per second.</param>
    public void Plan(int rate)
    {
        fault.Schedule(this);
        var random = new Random(number);
        for (var i = 0; i < rate * (WarmUpSeconds + WatchedSeconds); i++)
        {
            var isWatched = i >= rate * WarmUpSeconds;
            var request = $"{(random.NextDouble() < PostShare ? "POST" : "GET")} /page?n={i}";
            var user = fault.IsSticky && i % 2 == 0 ? _users[i / 2 % Users] : null;
            At(random.NextDouble() * (isWatched ? WatchedSeconds : -WarmUpSeconds), () =>
            {
                var response = SendAsync(request, user);
                if (isWatched)
                    _watched.Add(response);
            });
        }
    }

    /// <summary>Waits for the remaining responses.</summary>
    public FaultResult Finish()
    {
        var results = Task.WhenAll(_watched).GetAwaiter().GetResult();
        return new FaultResult(
            results.Count(result => result.Status != 200),
            results.Count(result => result.Status == 200 && result.Time > SlowTime),
            _runs.Values.Sum(count => count - 1),
            _runs.Where(each => each.Key.StartsWith("POST", StringComparison.Ordinal)).Sum(each => each.Value - 1),
            _users.Count(user => user.HasMoved));
    }

    /// <summary>Sends a request on a new connection. The status is 0 if there is no response.</summary>
    public async Task<(int Status, TimeSpan Time)> SendAsync(string request, StickyUser? user = null)
    {
        var start = Stopwatch.GetTimestamp();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using var timeout = new CancellationTokenSource(ClientTimeout);
        string? head = null;
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(LoopbackNamespace.Address), 80, timeout.Token).ConfigureAwait(false);
            var hadSession = user is { HasSession: true };
            var message = $"{request} HTTP/1.1\r\nHost: {Host}\r\n{user?.Headers}Content-Length: 0\r\n\r\n";
            await socket.SendAsync(Encoding.ASCII.GetBytes(message), timeout.Token).ConfigureAwait(false);
            head = await HttpHead.ReadAsync(socket, timeout.Token).ConfigureAwait(false);
            user?.OnResponse(head ?? "", hadSession);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // The request counts as failed.
        }

        return (int.TryParse(head?[9..12], out var status) ? status : 0, Stopwatch.GetElapsedTime(start));
    }
}

/// <param name="Slow">The successful requests that took more than a second.</param>
internal sealed record FaultResult(int Failed, int Slow, int Repeated, int RepeatedPosts, int MovedUsers);
