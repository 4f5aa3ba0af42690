using System.Net.Sockets;
using System.Text.Json.Nodes;
using HaActors.Host.Admin.Management;
using HaActors.Host.Revisions;
using HaActors.Net.Native;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli.Joining;

/// <summary>Runs commands on this machine's node through its socket file, for subcommands that act on the results.</summary>
internal sealed class LocalNode(string socketPath)
{
    public const string DefaultSocket = "/run/haactors/pbm.sock";

    private static readonly TimeSpan MembershipTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public string SocketPath => socketPath;

    /// <summary>True if the node runs under the account of this process, so that each can read the other's private files.</summary>
    public bool SharesAccount => FileOwner.Of(socketPath)?.User == AccessControl.OwnUser;

    /// <summary>The socket's folder, which the node can read even if it has its own /tmp. Null for another account.</summary>
    public string? DraftFolder => SharesAccount ? Path.GetDirectoryName(socketPath) : null;

    /// <inheritdoc cref="RunCommand.IsInteractive"/>
    public bool IsInteractive { get; init; }

    /// <summary>Returns the last part of the response, and writes the earlier ones to <paramref name="progress"/>.</summary>
    /// <exception cref="RevisionException">No node is running.</exception>
    public async Task<Answer> RunAsync(TextWriter progress, params string[] words)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath));
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            throw new RevisionException($"no node is running at {socketPath}. Start it with: systemctl enable --now haactors. "
                + "A node without root has no socket there: set ha.admin.pbm.socket in its file, and name that file with --config.");
        }

        using var stream = new FrameStream(socket);
        await stream.WriteAsync(new RunCommand(words[0], words[1], words[2..]) { IsInteractive = IsInteractive }, CancellationToken.None);
        while (await stream.ReadAsync(FrameStream.MaxResponseBytes, CancellationToken.None) is Answer answer)
        {
            if (answer.Final)
                return answer;
            await progress.WriteLineAsync(answer.Text);
        }

        throw new RevisionException("the node closed the connection; see its log");
    }

    /// <summary>Runs a command that names a draft, and sends the draft along if the node cannot read it.</summary>
    public async Task<Answer> RunWithDraftAsync(TextWriter progress, string draft, params string[] words)
    {
        if (SharesAccount)
            return await RunAsync(progress, words);

        // The space keeps the value of an empty draft from counting as omitted.
        var content = Convert.ToBase64String(await File.ReadAllBytesAsync(draft)) + " ";
        return await RunAsync(progress, [.. words, "-draft-content", content]);
    }

    /// <summary>Throws if the node can neither read this account's drafts nor receive them.</summary>
    public async Task RequireDraftSupportAsync()
    {
        // Without a file, the command changes nothing. A node checks the switches before the caller's rights.
        if (!SharesAccount && (await RunAsync(TextWriter.Null, "config", "apply", "-draft-content", " ")).Kind == AnswerKind.Usage)
            throw new RevisionException("the node runs a release that only its own account can edit; run haactors upgrade as root first");
    }

    /// <exception cref="RevisionException">The command has failed.</exception>
    public async Task<string> QueryAsync(params string[] words)
    {
        var answer = await RunAsync(TextWriter.Null, words);
        return answer.Kind == AnswerKind.Output ? answer.Text : throw new RevisionException(answer.Text);
    }

    /// <summary>The status of each node of the cluster, including those that are down.</summary>
    public async Task<string[]> ListNodeStatesAsync() =>
        [.. JsonNode.Parse(await QueryAsync("node", "show", "-o", "json"))!.AsArray().Select(row => $"{row!["status"]}")];

    /// <summary>Waits until the given number of nodes are up.</summary>
    public async Task WaitForMembersAsync(int count)
    {
        if (!await WaitAsync(async () => (await ListNodeStatesAsync()).Count(state => state == "up") >= count, MembershipTimeout))
        {
            throw new RevisionException(
                $"the node is not a member after {MembershipTimeout.TotalSeconds:0} s; see haactors status and journalctl -u haactors");
        }
    }

    /// <summary>Polls a condition, which may fail while the node starts. Returns false after the timeout.</summary>
    public static async Task<bool> WaitAsync(Func<Task<bool>> condition, TimeSpan timeout)
    {
        for (var expired = Task.Delay(timeout); !expired.IsCompleted; await Task.Delay(PollInterval))
        {
            var attempt = condition();
            await Task.WhenAny(attempt, expired);
            if (attempt.Exception is null && attempt.IsCompletedSuccessfully && await attempt)
                return true;
        }

        return false;
    }
}
