using System.CommandLine;
using System.Net.Sockets;
using HaActors.Host.Common;
using HaActors.Host.Upgrade;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli;

/// <summary><c>haactors upgrade</c>: asks the running node to become this program, and waits for the result.</summary>
internal static class UpgradeCommand
{
    // The limit between two lines of progress. It is longer than the upgrade of one node.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    public static Command Create(TextWriter output, TextWriter errors)
    {
        var socket = new Option<string>("--socket")
        {
            Description = "The node's ha.admin.pbm.socket.",
            HelpName = "PATH",
            DefaultValueFactory = _ => CommonOptions.DefaultSocket,
        };
        var all = new Option<bool>("--all")
        {
            Description = "Upgrade every node of the cluster, one at a time. Install this version on all of them first.",
        };
        var libraries = new Option<bool>("--libraries")
        {
            Description = "After a system update: upgrade only if the node uses a replaced library, and retry a refusal for a minute. "
                + "Old workers that use one end within ten minutes. The exit status is 1 if the configuration prevents the upgrade.",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "With --all: only test this version, and list the nodes that need it." };
        var format = new Option<string>("--output", "-o") { Description = "With --all: the output format." };
        format.AcceptOnlyFromAmong("text", "json");
        var command = new Command(
            "upgrade",
            "Replaces the program of the running node with this one. Listeners, VIPs and connections stay. If this program cannot start, "
                + "the previous one continues and the exit status is 3.")
        {
            all, dryRun, format, libraries, socket,
        };
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(all) && parsed.GetValue(libraries))
                parsed.AddError("--libraries applies to this node only, so it cannot be combined with --all");
            if (!parsed.GetValue(all) && (parsed.GetValue(dryRun) || parsed.GetResult(format) is not null))
                parsed.AddError("--dry-run and --output need --all");
        });
        command.SetAction(parsed =>
        {
            if (parsed.GetValue(libraries))
            {
                var node = new LibraryNode(parsed.GetValue(socket)!, output);
                return new LibraryUpgrade(node, TimeProvider.System, Random.Shared, output, errors).RunAsync().GetAwaiter().GetResult();
            }

            if (!parsed.GetValue(all))
                return RunAsync(parsed.GetValue(socket)!, new UpgradeNode(OwnProgram.Command), output, errors).GetAwaiter().GetResult();
            var cluster = new ClusterUpgradeCommand(parsed.GetValue(socket)!, output, errors)
            {
                IsDryRun = parsed.GetValue(dryRun),
                PrintsJson = parsed.GetValue(format) == "json",
            };
            return cluster.RunAsync().GetAwaiter().GetResult();
        });
        return command;
    }

    public static async Task<int> RunAsync(string socketPath, UpgradeNode request, TextWriter output, TextWriter errors)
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
            const string Advice = "If it runs, give its ha.admin.pbm.socket as --socket. Otherwise, run systemctl start haactors.";
            return Fail($"cannot reach a node at {socketPath}: {reason}. {Advice}", errors);
        }

        try
        {
            using var node = new FrameStream(socket);
            await node.WriteAsync(request, timeout.Token);
            return await ShowAnswersAsync(node, output, errors, timeout);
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

    private static async Task<int> ShowAnswersAsync(FrameStream node, TextWriter output, TextWriter errors, CancellationTokenSource timeout)
    {
        // An unsupported release closes the connection if it does not know the request.
        var failure = NodeHandoff.DescribeTooOld("the running node");
        while (await node.ReadAsync(FrameStream.MaxResponseBytes, timeout.Token) is Answer answer)
        {
            if (answer.Kind != AnswerKind.Output)
                return Fail(answer.Text, errors);
            timeout.CancelAfter(Timeout);
            if (answer.Text.Length > 0)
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
