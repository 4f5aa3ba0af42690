using System.Net.Sockets;
using System.Threading.Channels;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.PbmProtocol;

namespace HaActors.Host.Admin.Management;

/// <summary>Handles the requests of one pbm client in order, until it disconnects, idles or violates the protocol.</summary>
/// <param name="isGuest">True for an unprivileged account on the socket file.</param>
internal sealed class PbmConnection(Socket socket, PbmServer server, bool isGuest)
{
    public const string OwnerOnly = "an upgrade is restricted to root and the node's own account, using ha.admin.pbm.socket";

    /// <summary>
    /// The queue holds twice the longest burst of output, which is the 2,000 lines of <c>events tail</c>. A client that falls further
    /// behind is assumed to have stopped reading.
    /// </summary>
    private const int MaxQueuedLines = 4000;

    private const string Starting = "the node is still starting; try again later";

    private const long Busy = long.MaxValue;

    /// <summary>
    /// How long a client may stay connected without sending a request. pbm sends its request immediately after connecting.
    /// </summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RejectTimeout = TimeSpan.FromSeconds(1);

    private readonly FrameStream _stream = new(socket);
    private readonly bool _isOwner = server.Access.IsOwner(socket);

    // Only the socket file authenticates a client. A root process on the TCP port may be a proxy or a tunnel for other users.
    private readonly bool _isAuthenticated = socket.AddressFamily == AddressFamily.Unix && !isGuest;
    private long _idleSince = TimeProvider.System.GetTimestamp();

    public bool IsGuest => isGuest;

    public bool IsIdle => IdleSince != Busy;

    /// <summary>The timestamp at which the last command ended or, before the first command, at which the client connected.</summary>
    public long IdleSince => Volatile.Read(ref _idleSince);

    /// <summary>Thread-safe.</summary>
    public void Close() => _stream.Dispose();

    public async Task RunAsync()
    {
        try
        {
            var next = ReadAsync();
            while (await next.WaitAsync(IdleTimeout) is { } request)
            {
                // Reading ahead detects a client that disconnects while its command runs.
                next = ReadAsync();
                if (request is GetPalettes)
                    await WriteAsync(new PbmProtocol.Palettes(server.Help));
                else if (request is RunCommand run && !run.Arguments.Contains(null!))
                    await RespondAsync(run, next);
                else if (request is UpgradeNode upgrade && !upgrade.Program.Contains(null!))
                    await RespondAsync(upgrade);
                else if (request is ReviewLibraries review)
                    await RespondAsync(review);
                else
                    return;
            }
        }
        catch (Exception e) when (IsDisconnect(e))
        {
            // The client has disconnected, so the error cannot be reported.
        }
        finally
        {
            Close();
        }
    }

    public async Task RejectAsync(string reason)
    {
        try
        {
            await WriteAsync(new Answer(reason, Final: true, AnswerKind.Failed));
            // Read the request before closing. Closing a socket with unread data would reset the connection and discard the response.
            await ReadAsync().WaitAsync(RejectTimeout);
        }
        catch (Exception e) when (IsDisconnect(e))
        {
            // Ignore the failure, because the client is being rejected anyway.
        }
        finally
        {
            Close();
        }
    }

    private static bool IsDisconnect(Exception e) =>
        e is IOException or SocketException or InvalidDataException or ObjectDisposedException or TimeoutException;

    private async Task RespondAsync(UpgradeNode request)
    {
        var failure = await UpgradeAsync([.. request.Program], (request as UpgradeCluster)?.Release, isDryRun: request is PreviewUpgrade);
        await WriteAsync(new Answer(failure ?? "", Final: true, failure is null ? AnswerKind.Output : AnswerKind.Failed));
    }

    private async Task RespondAsync(ReviewLibraries request)
    {
        if (_isOwner && server.ReviewLibraries is { } review)
            await WriteAsync(await review(request));
        else
            await WriteAsync(new Answer(_isOwner ? Starting : OwnerOnly, Final: true, AnswerKind.Failed));
    }

    private async Task<string?> UpgradeAsync(string[] program, string? release, bool isDryRun)
    {
        if (!_isOwner)
            return OwnerOnly;
        if (program is not [['/', ..], ..])
            return "the path of the program must be absolute";
        if (server.Upgrade is not { } upgrade)
            return Starting;

        Volatile.Write(ref _idleSince, Busy);
        var call = new UpgradeCall(program, (int)socket.Handle, line => WriteAsync(new Answer(line, Final: false, AnswerKind.Output)));
        var failure = await upgrade(call with { Release = release, IsForCluster = release is not null, IsDryRun = isDryRun });
        Volatile.Write(ref _idleSince, TimeProvider.System.GetTimestamp());
        return failure;
    }

    private async Task RespondAsync(RunCommand request, Task nextRequest)
    {
        if (CommandSyntax.Validate(server.Help, request) is { } mistake)
        {
            await WriteAsync(new Answer(mistake, Final: true, AnswerKind.Usage));
            return;
        }

        var command = server.Commands.First(known => known.Palette == request.Palette && known.Name == request.Command);
        if (server.Access.Authorize(socket, command) is { } refusal)
        {
            await WriteAsync(new Answer(refusal, Final: true, AnswerKind.Failed));
            return;
        }

        Volatile.Write(ref _idleSince, Busy);
        using var disconnected = new CancellationTokenSource();
        var responses = Channel.CreateBounded<Answer>(MaxQueuedLines);
        _ = ExecuteAsync(command, request, responses.Writer, disconnected.Token);
        var sending = SendAllAsync(responses.Reader);
        await Task.WhenAny(sending, nextRequest);
        await disconnected.CancelAsync();
        Volatile.Write(ref _idleSince, TimeProvider.System.GetTimestamp());
        await sending;
    }

    private async Task ExecuteAsync(PbmCommand command, RunCommand request, ChannelWriter<Answer> responses, CancellationToken disconnected)
    {
        var issuer = _isAuthenticated ? $"pbm ({Caller.ReadAccount(socket)})" : "pbm";
        var origin = new CommandOrigin(issuer, _isAuthenticated, request.WorkingDirectory)
        {
            IsInteractive = request.IsInteractive,
            IsOwner = _isOwner,
            Audience = new(() => server.Access.IsViewer(socket) ? Audience.Viewer : Audience.Operator),
        };
        var node = server.Node with { Origin = origin };
        var result = await command.RunAsync(
            node, CommandSyntax.Switches(request), line => Queue(new Answer(line, Final: false, AnswerKind.Output)), disconnected);
        Queue(new Answer(result.Text, Final: true, result.Ok ? AnswerKind.Output : AnswerKind.Failed)
        {
            Warning = result.Warning,
            Confirmation = result.Confirmation,
            ExitStatus = result.ExitStatus,
            IsUnchanged = ReferenceEquals(result, CommandResult.NoChange) ? true : null,
            Table = request.WantsTable ? result.Table : null,
        });
        responses.Complete();

        void Queue(Answer response)
        {
            if (!responses.TryWrite(response))
                Close();
        }
    }

    private async Task SendAllAsync(ChannelReader<Answer> responses)
    {
        await foreach (var response in responses.ReadAllAsync())
            await WriteAsync(response);
    }

    /// <summary>Returns null at the end of the connection, whatever its cause.</summary>
    private async Task<WireMessage?> ReadAsync()
    {
        try
        {
            var maxBytes = _isAuthenticated ? FrameStream.MaxAdminRequestBytes : FrameStream.MaxRequestBytes;
            return await _stream.ReadAsync(maxBytes, CancellationToken.None);
        }
        catch (Exception e) when (IsDisconnect(e))
        {
            return null;
        }
    }

    private Task WriteAsync(WireMessage message) => _stream.WriteAsync(message, CancellationToken.None);
}
