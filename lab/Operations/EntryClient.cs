using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Operations;

/// <summary>Uses one site, service or frontend every second, each time on a new connection.</summary>
internal sealed class EntryClient : IDisposable
{
    /// <summary>Longer than a site holds a request while it has no server.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private readonly CancellationTokenSource _stop = new();
    private readonly NamespaceThread _thread;
    private readonly ConcurrentQueue<Period> _outages = [];
    private volatile string? _failure;
    private int _failures;
    private int _attempts;

    /// <param name="expected">The first line of a good response begins with this text.</param>
    public EntryClient(string name, IPEndPoint target, string request, string expected)
    {
        Name = name;
        _thread = NamespaceThread.Start(LabSite.Client, () =>
        {
            DateTimeOffset? failingSince = null;
            do
            {
                var sentAt = DateTimeOffset.UtcNow;
                var response = Send(target, request);
                _failure = response.StartsWith(expected, StringComparison.Ordinal) ? null : response;
                if (_failure is not null)
                {
                    failingSince ??= sentAt;
                    LastError = _failure;
                    Interlocked.Increment(ref _failures);
                }
                else if (failingSince is { } start)
                {
                    _outages.Enqueue(new(start, DateTimeOffset.UtcNow));
                    failingSince = null;
                }

                Interlocked.Increment(ref _attempts);
            }
            while (!_stop.Token.WaitHandle.WaitOne(TimeSpan.FromSeconds(1)));
        });
    }

    public string Name { get; }

    /// <summary>True if the latest attempt has failed.</summary>
    public bool IsFailing => _failure is not null;

    public string LastError { get; private set; } = "";

    /// <summary>The series of failures that have ended.</summary>
    public IEnumerable<Period> Outages => _outages;

    public int Attempts => Volatile.Read(ref _attempts);

    public int Failures => Volatile.Read(ref _failures);

    public void Dispose()
    {
        _stop.Cancel();
        _thread.Wait();
        _stop.Dispose();
    }

    /// <summary>Returns the first line of the response, or the error.</summary>
    private static string Send(IPEndPoint target, string request)
    {
        try
        {
            using var client = new TcpClient(AddressFamily.InterNetwork) { ReceiveTimeout = (int)Timeout.TotalMilliseconds };
            if (!client.ConnectAsync(target).Wait(Timeout))
                return "no connection";
            using var reader = new StreamReader(client.GetStream());
            client.GetStream().Write(Encoding.ASCII.GetBytes(request));
            return reader.ReadLine() ?? "closed without a response";
        }
        catch (Exception e) when (e is IOException or SocketException or AggregateException)
        {
            return e.GetBaseException().Message;
        }
    }
}
