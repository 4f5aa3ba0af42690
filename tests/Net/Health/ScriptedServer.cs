using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health;

/// <summary>A loopback server that runs a test-supplied script for each connection.</summary>
internal sealed class ScriptedServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<Task> _connections = [];

    public ScriptedServer(Func<Stream, Task> script)
    {
        _listener.Start();
        _ = AcceptAsync(script);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Sends bytes and closes.</summary>
    public static ScriptedServer Sending(string text) => new(stream => stream.WriteAsync(Encoding.Latin1.GetBytes(text)).AsTask());

    /// <summary>Sends bytes, then stays silent until the probe disconnects.</summary>
    public static ScriptedServer SendingAndStayingOpen(string text) => new(async stream =>
    {
        await stream.WriteAsync(Encoding.Latin1.GetBytes(text));
        await UntilClosedAsync(stream);
    });

    /// <summary>Sends bytes and half-closes. Reads the probe's request so that no reset overtakes the reply.</summary>
    public static ScriptedServer Replying(byte[] bytes) => new(async stream =>
    {
        await stream.WriteAsync(bytes);
        ((NetworkStream)stream).Socket.Shutdown(SocketShutdown.Send);
        await UntilClosedAsync(stream);
    });

    /// <summary>For each received line that starts with the first string of a pair, sends the second string.</summary>
    public static ScriptedServer Dialogue(string greeting, params (string Heard, string Say)[] turns) => new(async stream =>
    {
        using var reader = new StreamReader(stream, Encoding.Latin1, leaveOpen: true);
        await stream.WriteAsync(Encoding.Latin1.GetBytes(greeting));
        while (await reader.ReadLineAsync() is { } line)
        {
            var turn = turns.FirstOrDefault(each => line.StartsWith(each.Heard, StringComparison.Ordinal));
            if (turn.Say is null)
                return;
            await stream.WriteAsync(Encoding.Latin1.GetBytes(turn.Say));
        }
    });

    public static async Task UntilClosedAsync(Stream stream)
    {
        var rest = new byte[1024];
        while (await stream.ReadAsync(rest) > 0)
        {
        }
    }

    /// <summary>Probes this server once.</summary>
    /// <param name="timeoutMilliseconds">Keep it long unless the timeout is under test.</param>
    public Task<ProbeResult> ProbeAsync(ProbeSettings settings, int timeoutMilliseconds = 30_000) =>
        RunAsync(settings, Port, timeoutMilliseconds);

    /// <summary>Queries this server once as an agent.</summary>
    public Task<ProbeResult> QueryAgentAsync(int timeoutMilliseconds = 30_000)
    {
        var timeout = TimeSpan.FromMilliseconds(timeoutMilliseconds);
        var check = new CheckSettings(new TcpProbeSettings(), timeout, timeout, timeout, timeout, 1, 1);
        return new ProbeFactory()
            .CreateAgent(check, new AgentSettings(null, Port, timeout, ""), new ServerSettings("s1", "127.0.0.1", 1, 100, false))
            .RunAsync(default);
    }

    public static Task<ProbeResult> RunAsync(ProbeSettings settings, int port, int timeoutMilliseconds = 30_000)
    {
        var timeout = TimeSpan.FromMilliseconds(timeoutMilliseconds);
        var check = new CheckSettings(settings, timeout, timeout, timeout, timeout, 2, 3);
        return new ProbeFactory().Create("app", check, new ServerSettings("s1", "127.0.0.1", port, 100, false)).RunAsync(default);
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync(Func<Stream, Task> script)
    {
        while (true)
        {
            Socket socket;
            try
            {
                socket = await _listener.AcceptSocketAsync();
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                return;
            }

            _connections.Add(RunScriptAsync(socket, script));
        }
    }

    private static async Task RunScriptAsync(Socket socket, Func<Stream, Task> script)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        try
        {
            await script(stream);
        }
        catch (Exception error) when (error is IOException or System.Security.Authentication.AuthenticationException)
        {
            // The probe disconnected, as some tests expect.
        }
    }
}
