using System.Net.Sockets;
using HaActors.PbmProtocol.Terminal;

namespace HaActors.PbmProtocol.Client;

/// <summary>Runs commands on one node, each over its own connection, and prints the replies.</summary>
/// <param name="screen">The terminal of <paramref name="output"/>, or null if it is redirected.</param>
public sealed class NodeClient(NodeAddress node, TextWriter output, TextWriter error, Screen? screen = null)
{
    /// <summary>
    /// A node on the same LAN accepts a connection within milliseconds. This timeout also allows for a lost packet, which TCP retransmits
    /// after 1 s (RFC 6298).
    /// </summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The timeout for the first message of a reply. After that message, a streaming command may pause indefinitely.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The operator's terminal, from which the replies to questions are read. Null in a script.</summary>
    public TextReader? Keyboard { get; init; }

    /// <summary>Opens standard input, for the file name <c>-</c>. Null leaves that name as it is.</summary>
    public Func<TextReader>? OpenInput { get; init; }

    /// <summary>Replaces the node's message about an unknown command or switch. Null prints that message.</summary>
    public string? UnsupportedMessage { get; init; }

    /// <param name="arguments">Alternating switches and values.</param>
    /// <returns>A value of PbmStatus.</returns>
    public async Task<int> RunAsync(string group, string command, IReadOnlyList<string> arguments)
    {
        try
        {
            if (group == "config" && OpenInput is not null && arguments.Contains("-"))
                arguments = PipedConfiguration.Insert(command, arguments, OpenInput());
            return await ExecuteAsync(new RunCommand(group, command, arguments)
            {
                // The working directory may have been deleted.
                WorkingDirectory = Directory.Exists(".") ? Environment.CurrentDirectory : "",
                IsInteractive = Keyboard is not null,
                WantsTable = screen is not null,
            }).ConfigureAwait(false);
        }
        catch (NodeUnreachableException e)
        {
            await error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return PbmStatus.Unreachable;
        }
        catch (FormatException e)
        {
            await error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return PbmStatus.Usage;
        }
    }

    /// <exception cref="NodeUnreachableException">The node does not reply.</exception>
    public async Task<IReadOnlyList<PaletteHelp>> GetPalettesAsync()
    {
        using var stream = await ConnectAsync().ConfigureAwait(false);
        await SendAsync(stream.WriteAsync(new GetPalettes(), CancellationToken.None)).ConfigureAwait(false);
        var response = await ReadAsync(cancel => stream.ReadAsync(FrameStream.MaxResponseBytes, cancel), ReplyTimeout)
            .ConfigureAwait(false);
        return response switch
        {
            Palettes palettes => palettes.Items,
            Answer reply => throw new NodeUnreachableException($"{node}: {reply.Text}"),
            _ => throw new NodeUnreachableException($"{node} sent an unexpected response instead of its command list"),
        };
    }

    /// <summary>Runs a command, and repeats it if the operator overrules its refusal.</summary>
    private async Task<int> ExecuteAsync(RunCommand request)
    {
        var (status, confirmation) = await PrintAsync(request).ConfigureAwait(false);
        if (confirmation is null || Keyboard is null)
            return status;
        await error.WriteAsync($"{confirmation.Question} [y/N] ").ConfigureAwait(false);
        if ((await Keyboard.ReadLineAsync().ConfigureAwait(false))?.Trim().ToLowerInvariant() is not ("y" or "yes"))
            return status;

        var kept = request.Arguments.Chunk(2).Where(pair => !confirmation.Arguments.Contains(pair[0])).SelectMany(pair => pair);
        return await ExecuteAsync(request with { Arguments = [.. kept, .. confirmation.Arguments] }).ConfigureAwait(false);
    }

    private async Task<(int Status, Confirmation? Confirmation)> PrintAsync(RunCommand request)
    {
        using var stream = await ConnectAsync().ConfigureAwait(false);
        await SendAsync(stream.WriteFrameAsync(CommandJson.Encode(request), CancellationToken.None)).ConfigureAwait(false);
        var status = PbmStatus.Success;
        var timeout = ReplyTimeout;
        while (true)
        {
            if (await ReadAsync(cancel => ReadAnswerAsync(stream, cancel), timeout).ConfigureAwait(false) is not Answer reply)
                throw new NodeUnreachableException($"{node} closed the connection before the command was done");
            timeout = Timeout.InfiniteTimeSpan;
            if (reply.Kind == AnswerKind.Usage && UnsupportedMessage is not null)
                reply = reply with { Text = UnsupportedMessage };
            if (reply.Text.Length > 0)
            {
                await (reply.Kind == AnswerKind.Output
                    ? output.WriteLineAsync(screen?.FormatReply(reply) ?? reply.Text)
                    : error.WriteLineAsync(reply.Text))
                    .ConfigureAwait(false);
            }

            if (reply.Warning is { } warning)
                await error.WriteLineAsync(warning).ConfigureAwait(false);
            if (reply.Kind != AnswerKind.Output)
                status = reply.Kind == AnswerKind.Usage ? PbmStatus.Usage : reply.ExitStatus ?? PbmStatus.Failed;
            if (reply.Final)
                return (status, reply.Confirmation);
        }
    }

    /// <summary>Connects to the first endpoint that accepts. Reports the last error if none does.</summary>
    private async Task<FrameStream> ConnectAsync()
    {
        var reason = "";
        foreach (var endpoint in await node.ResolveAsync(ConnectTimeout).ConfigureAwait(false))
        {
            var socket = endpoint is UnixDomainSocketEndPoint
                ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
                : new Socket(SocketType.Stream, ProtocolType.Tcp);
            using var timeout = new CancellationTokenSource(ConnectTimeout);
            try
            {
                await socket.ConnectAsync(endpoint, timeout.Token).ConfigureAwait(false);
                return new FrameStream(socket);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                socket.Dispose();
                reason = e is not SocketException ? $"no response within {ConnectTimeout.TotalSeconds} s"
                    : endpoint is UnixDomainSocketEndPoint && !File.Exists($"{endpoint}") ? "there is no such file"
                    : e.Message;
            }
        }

        var advice = node == NodeAddress.Default
            ? "If no node runs here, start it with systemctl start haactors, or in the foreground with haactors run --config FILE. "
                + "haactors init writes a first configuration."
            : "Check the address, or start the node there with systemctl start haactors.";
        throw new NodeUnreachableException($"can't connect to {node}: {reason}. {advice}");
    }

    private static async Task<WireMessage?> ReadAnswerAsync(FrameStream stream, CancellationToken cancel) =>
        await stream.ReadFrameAsync(FrameStream.MaxResponseBytes, cancel).ConfigureAwait(false) is { } frame
            ? CommandJson.Decode(frame)
            : null;

    private async Task SendAsync(Task write)
    {
        try
        {
            await write.ConfigureAwait(false);
        }
        catch (IOException e)
        {
            throw new NodeUnreachableException($"{node}: {e.Message}");
        }
    }

    private async Task<WireMessage?> ReadAsync(Func<CancellationToken, Task<WireMessage?>> read, TimeSpan time)
    {
        using var timeout = new CancellationTokenSource(time);
        try
        {
            return await read(timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new NodeUnreachableException($"{node} did not respond within {time.TotalSeconds} s");
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            throw new NodeUnreachableException($"{node}: {e.Message}. Is this its pbm address?");
        }
    }
}
