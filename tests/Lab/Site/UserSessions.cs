using System.Collections.Concurrent;
using System.Net.Sockets;
using HaActors.Lab.Mail;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Site;

/// <summary>Mail programs on the client host. Each keeps one session, and logs in again at once when it has lost it.</summary>
internal sealed class UserSessions : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    private readonly ConcurrentDictionary<(string User, string Node), bool> _open = [];
    private readonly List<NamespaceThread> _threads = [];
    private volatile bool _isStopping;
    private int _logins;

    /// <param name="nodes">Their addresses. The last one gets POP3, and the others IMAP.</param>
    public UserSessions(string[] users, string[] nodes)
    {
        foreach (var user in users)
            _threads.AddRange(nodes.Select(node => NamespaceThread.Start("client", () => Keep(user, node, isPop3: node == nodes[^1]))));
    }

    public int Logins => Volatile.Read(ref _logins);

    public int CountOpen(string node) => _open.Keys.Count(session => session.Node == node);

    public void Dispose()
    {
        _isStopping = true;
        _threads.ForEach(thread => thread.Join());
    }

    private void Keep(string user, string node, bool isPop3)
    {
        while (!_isStopping)
        {
            try
            {
                RunSession(user, node, isPop3);
            }
            catch (Exception error) when (error is IOException or SocketException)
            {
                _open.TryRemove((user, node), out _);
                Thread.Sleep(Pause);
            }
        }
    }

    private void RunSession(string user, string node, bool isPop3)
    {
        using var connection = new MailConnection();
        connection.Connect(node, isPop3 ? 110 : 143);
        connection.Expect(isPop3 ? "+OK" : "* OK");
        if (isPop3)
            connection.Send($"USER {user.ToUpperInvariant()}@example.com", "+OK");
        var success = isPop3 ? "+OK" : "a OK";
        connection.Send(isPop3 ? "PASS secret" : $"a LOGIN {user} secret", success);
        Interlocked.Increment(ref _logins);
        _open[(user, node)] = true;
        while (!_isStopping)
        {
            Thread.Sleep(Pause);
            connection.Send(isPop3 ? "NOOP" : "a NOOP", success);
        }
    }
}
