using System.CommandLine;
using System.Net.Sockets;
using HaActors.Host.Common;
using HaActors.Host.Upgrade;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli;

/// <summary><c>haactors upgrade</c>: asks the running node to become this program, and waits for the result.</summary>
internal static class UpgradeCommand
{
    private const string DefaultSocket = "/run/haactors/pbm.sock";

    // Longer than the trial, a reload and the starts of both programs together.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    public static Command Create(TextWriter output, TextWriter errors)
    {
        var socket = new Option<string>("--socket")
        {
            Description = "The node's ha.admin.pbm.socket.",
            HelpName = "PATH",
            DefaultValueFactory = _ => DefaultSocket,
        };
        var command = new Command(
            "upgrade",
            "Replaces the program of the running node with this one. Listeners, VIPs and connections stay. If this program cannot start, "
                + "the previous one continues and the exit status is 3.")
        {
            socket,
        };
        command.SetAction(parsed => RunAsync(parsed.GetValue(socket)!, OwnProgram.Command, output, errors).GetAwaiter().GetResult());
        return command;
    }

    public static async Task<int> RunAsync(string socketPath, string[] program, TextWriter output, TextWriter errors)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), timeout.Token);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            var reason = Path.Exists(socketPath) ? e.Message : "there is no such file";
            return Fail($"cannot reach a node at {socketPath}: {reason}. If it runs, give its ha.admin.pbm.socket as --socket.", errors);
        }

        try
        {
            using var node = new FrameStream(socket);
            await node.WriteAsync(new UpgradeNode(program), timeout.Token);
            return await ShowAnswersAsync(node, output, errors, timeout.Token);
        }
        catch (OperationCanceledException)
        {
            return Fail($"the node reported no result within {Timeout.TotalMinutes:0} minutes; see its log", errors);
        }
        catch (Exception e) when (e is InvalidDataException or IOException { InnerException: SocketException } or EndOfStreamException)
        {
            return Fail($"the connection to the node failed: {e.Message} See its log.", errors);
        }
    }

    private static async Task<int> ShowAnswersAsync(FrameStream node, TextWriter output, TextWriter errors, CancellationToken timeout)
    {
        var failure = "the running node is of a release that cannot be upgraded in place. Restart it: systemctl restart haactors";
        while (await node.ReadAsync(FrameStream.MaxResponseBytes, timeout) is Answer answer)
        {
            if (answer.Kind != AnswerKind.Output)
                return Fail(answer.Text, errors);
            output.WriteLine(answer.Text);
            if (answer.Final)
                return ExitStatus.Success;
            failure = "the node ended during the upgrade; see its log";
        }

        return Fail(failure, errors);
    }

    private static int Fail(string reason, TextWriter errors)
    {
        errors.WriteLine($"haactors: {reason}");
        return ExitStatus.StartFailed;
    }
}
