using System.Net.Sockets;
using HaActors.Pbm.Terminal;
using HaActors.PbmProtocol;

namespace HaActors.Pbm;

/// <summary>Runs commands on one node, each over its own connection, and prints the replies.</summary>
/// <param name="screen">The terminal of <paramref name="output"/>, or null if it is redirected.</param>
internal sealed class Session(NodeAddress node, TextWriter output, TextWriter error, Screen? screen = null)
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

    /// <returns>A value of ExitStatus.</returns>
    public async Task<int> RunAsync(IReadOnlyList<string> words)
    {
        try
        {
            if (words[0] != "help" && !words.Any(word => word is "--help" or "-h"))
                return await RunCommandAsync(words).ConfigureAwait(false);
            var subject = words.Skip(words[0] == "help" ? 1 : 0).TakeWhile(word => !word.StartsWith('-')).ToList();
            return HelpText.Print(await GetPalettesForHelpAsync().ConfigureAwait(false), subject, output, error);
        }
        catch (FormatException e)
        {
            await error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return ExitStatus.Usage;
        }
        catch (NodeUnreachableException e)
        {
            await error.WriteLineAsync(e.Message).ConfigureAwait(false);
            return ExitStatus.Unreachable;
        }
    }

    /// <exception cref="NodeUnreachableException">The node does not reply.</exception>
    public async Task<IReadOnlyList<PaletteHelp>> GetPalettesAsync()
    {
        using var stream = await ConnectAsync().ConfigureAwait(false);
        await SendAsync(stream, new GetPalettes()).ConfigureAwait(false);
        return await ReadAsync(stream, ReplyTimeout).ConfigureAwait(false) switch
        {
            Palettes palettes => palettes.Items,
            Answer reply => throw new NodeUnreachableException($"{node}: {reply.Text}"),
            _ => throw new NodeUnreachableException($"{node} sent an unexpected response instead of its command list"),
        };
    }

    private async Task<int> RunCommandAsync(IReadOnlyList<string> words)
    {
        if (words.Count < 2 || words[1].StartsWith('-'))
        {
            var palettes = await GetPalettesAsync().ConfigureAwait(false);
            // If a command group has only one command, the user may omit the command's name.
            if (palettes.FirstOrDefault(palette => palette.Name == words[0]) is not { Commands: [var only] })
            {
                HelpText.Print(palettes, [words[0]], error, error);
                return ExitStatus.Usage;
            }

            words = [words[0], only.Name, .. words.Skip(1)];
        }

        var arguments = words.Skip(2).ToList();
        if (!CommandLine.AreNameValuePairs(arguments))
        {
            var palette = (await GetPalettesAsync().ConfigureAwait(false)).FirstOrDefault(known => known.Name == words[0]);
            if (palette?.Commands.FirstOrDefault(known => known.Name == words[1]) is { } command)
                arguments = CommandLine.ToNameValuePairs(command, arguments);
        }

        // The working directory may have been deleted.
        var folder = Directory.Exists(".") ? Environment.CurrentDirectory : "";
        return await ExecuteAsync(new RunCommand(words[0], words[1], arguments)
        {
            WorkingDirectory = folder,
            IsInteractive = Keyboard is not null,
            WantsTable = screen is not null,
        }).ConfigureAwait(false);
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
        await SendAsync(stream, request).ConfigureAwait(false);
        var status = ExitStatus.Success;
        var timeout = ReplyTimeout;
        while (true)
        {
            if (await ReadAsync(stream, timeout).ConfigureAwait(false) is not Answer reply)
                throw new NodeUnreachableException($"{node} closed the connection before the command was done");
            timeout = Timeout.InfiniteTimeSpan;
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
                status = reply.Kind == AnswerKind.Usage ? ExitStatus.Usage : ExitStatus.Failed;
            if (reply.Final)
                return (status, reply.Confirmation);
        }
    }

    /// <summary>Prefers the command list of the running node, because its version may differ from that of the installed program.</summary>
    private async Task<IReadOnlyList<PaletteHelp>> GetPalettesForHelpAsync()
    {
        try
        {
            return await GetPalettesAsync().ConfigureAwait(false);
        }
        catch (NodeUnreachableException)
        {
            if (await InstalledCommands.ReadAsync().ConfigureAwait(false) is { } installed)
                return installed;
            throw;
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
            ? "If no node runs here, start it with systemctl start haactors, or in the foreground with haactors node --config FILE. "
                + "haactors init writes a first configuration."
            : "Check the address, or start the node there with systemctl start haactors.";
        throw new NodeUnreachableException($"can't connect to {node}: {reason}. {advice}");
    }

    private async Task SendAsync(FrameStream stream, WireMessage request)
    {
        try
        {
            await stream.WriteAsync(request, CancellationToken.None).ConfigureAwait(false);
        }
        catch (IOException e)
        {
            throw new NodeUnreachableException($"{node}: {e.Message}");
        }
    }

    private async Task<WireMessage?> ReadAsync(FrameStream stream, TimeSpan time)
    {
        using var timeout = new CancellationTokenSource(time);
        try
        {
            return await stream.ReadAsync(FrameStream.MaxResponseBytes, timeout.Token).ConfigureAwait(false);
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
