using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Operations;

/// <summary>Idle Redis sessions, like those of an application's connection pool.</summary>
internal sealed class DatabaseSessions : IDisposable
{
    public const int Count = 10;

    private readonly List<TcpClient> _sessions = [];

    public DatabaseSessions(string address, int port) => NamespaceThread.Start(LabSite.Client, () =>
    {
        for (var i = 0; i < Count; i++)
            _sessions.Add(new TcpClient(address, port) { ReceiveTimeout = 10_000 });
    }).Join();

    public int CountWorking() => _sessions.Count(Responds);

    public void Dispose() => _sessions.ForEach(session => session.Dispose());

    private static bool Responds(TcpClient session)
    {
        try
        {
            var response = new byte[7];
            session.GetStream().Write("PING\r\n"u8);
            session.GetStream().ReadExactly(response);
            return response.AsSpan().SequenceEqual("+PONG\r\n"u8);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            return false;
        }
    }
}
