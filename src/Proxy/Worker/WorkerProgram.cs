using System.Text;
using System.Text.Json;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Proxy.Protocol;
using HaActors.Proxy.Sandbox;
using HaActors.Proxy.Supervision;

namespace HaActors.Proxy.Worker;

/// <summary>
/// <c>haactors worker</c>: enters the sandbox, and serves the node's requests on the main thread. On its standard output, an empty line is
/// a heartbeat, and any other line goes to the node's log.
/// </summary>
public sealed class WorkerProgram : IWatchdogListener
{
    /// <summary>The first argument of the program.</summary>
    public const string Subcommand = "worker";

    private const int Output = 1, Control = 3;
    private const int Failed = 1;

    private readonly ControlChannel _channel = new(Control);
    private readonly List<int> _descriptors = [];

    /// <param name="arguments">Those after <see cref="Subcommand"/>.</param>
    /// <returns>The exit status.</returns>
    public static int Run(ReadOnlySpan<string> arguments)
    {
        // A service manager signals all processes of the service. The node decides when its worker stops.
        SignalDisposition.Ignore(
            SignalDisposition.Hangup, SignalDisposition.Interrupt, SignalDisposition.User1, SignalDisposition.Terminate);
        try
        {
            new WorkerProgram().Serve(WorkerSandbox.Enter(arguments));
            return 0;
        }
        catch (EndOfStreamException)
        {
            Print("the worker has no node; only haactors node can start it");
            return Failed;
        }
        catch (Exception error)
        {
            Print(error is LinuxException or InvalidDataException ? error.Message : error.ToString());
            return Failed;
        }
    }

    // Never waits, because the node reads nothing while it is paused or being upgraded.
    void IWatchdogListener.OnAlive() => _ = UnixSockets.Send(Output, "\n"u8, waits: false);

    void IWatchdogListener.OnHung(int loop, TimeSpan duration, bool isSpinning)
    {
        var state = isSpinning ? "running" : "blocked";
        Print($"Event loop {loop} has made no progress for {duration.TotalSeconds:0} s; its thread is {state}");
        // Makes the node kill this process. An exit could wait for a lock that the hung thread holds.
        UnixSockets.Shutdown(Output);
    }

    private static void Print(string text) => FileDescriptor.WriteAll(Output, Encoding.UTF8.GetBytes($"{text}\n"));

    private void Serve(string sandbox)
    {
        if (Receive() is not WorkerRequest.Start start || start.Build != WorkerJson.Build)
            throw new InvalidDataException("the program's files have changed since the node started; run haactors upgrade");
        FileDescriptor.KillOnHangUp(_descriptors[1]);
        using var proxy = new RequestHandler(start, broker: _descriptors[0], sandbox, this);
        _descriptors.Clear();
        for (WorkerRequest request = start; ; request = Receive())
        {
            var reply = Answer(proxy, request);
            _channel.Send(JsonSerializer.SerializeToUtf8Bytes(reply, reply.GetType(), WorkerJson.Trusted));
            if (request is WorkerRequest.Stop)
                return;
        }
    }

    private WorkerRequest Receive() =>
        JsonSerializer.Deserialize<WorkerRequest>(_channel.Receive(int.MaxValue, _descriptors), WorkerJson.Trusted)!;

    private object Answer(RequestHandler proxy, WorkerRequest request)
    {
        try
        {
            return proxy.Handle(request, _descriptors);
        }
        catch (ListenException refused)
        {
            return new RequestFailure(refused.Message, refused.Errno);
        }
        catch (Exception error)
        {
            return new RequestFailure($"internal error: {error}", Errno.Invalid);
        }
        finally
        {
            FileDescriptor.CloseAll(_descriptors);
            _descriptors.Clear();
        }
    }
}
