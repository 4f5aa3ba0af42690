using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace HaActors.Host.Admin.Api;

/// <summary>
/// Prevents lost updates with <c>ETag</c> and <c>If-Match</c> (RFC 9110 section 13.1.1). A tag covers only what operators set, not
/// counters. There are three tags: for the configuration, the bans and the operator intent. All nodes compute the same tags.
/// </summary>
internal sealed class EntityTags(Reloader reloader, IntentHolder intent)
{
    /// <summary>
    /// The maximum time to wait for another request with If-Match to finish. Such a request can take minutes, for example a drain that
    /// waits for connections to close.
    /// </summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, SemaphoreSlim> _locks = [];

    public async Task<string> GetCurrentTagAsync(PbmCommand command, ManagedNode node)
    {
        var state = ScopeOf(command) switch
        {
            "config" => [$"{reloader.Loaded.Overlay?.Id} {reloader.Current.Services.Fingerprint?.Hash}"],
            "ban" => (await node.Console.Ask<ClientMessages.BanTable>(ClientMessages.GetBans.Instance)).Rows
                .Select(ban => $"{ban.Network} {ban.Until}"),
            _ => intent.Current.Entries.Values.Where(entry => entry.Value.Length > 0)
                .Select(entry => $"{entry.Kind} {entry.Subject} {entry.Value}"),
        };
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', state)));
        return $"\"{ScopeOf(command)}-{Convert.ToHexStringLower(hash, 0, 8)}\"";
    }

    /// <summary>
    /// Runs a command that changes state. If the request has If-Match, no other conditional change on this node can run between the ETag
    /// check and the end of the command.
    /// </summary>
    /// <exception cref="ApiException">The tag is outdated.</exception>
    public async Task<CommandResult> RunIfMatchAsync(
        StringValues ifMatch, PbmCommand command, ManagedNode node, Func<Task<CommandResult>> change)
    {
        if (ifMatch.Count == 0 || ifMatch == "*")
            return await change();

        var scopeLock = _locks.GetOrAdd(ScopeOf(command), _ => new SemaphoreSlim(1, 1));
        if (!await scopeLock.WaitAsync(LockTimeout))
            throw new ApiException(StatusCodes.Status409Conflict, "another conditional change is still running; try again");
        try
        {
            var current = await GetCurrentTagAsync(command, node);
            return ifMatch.ToString().Split(',', StringSplitOptions.TrimEntries).Contains(current)
                ? await change()
                : throw new ApiException(
                    StatusCodes.Status412PreconditionFailed,
                    $"If-Match is not the current ETag; read {ApiOperation.Root}/{command.Palette} again");
        }
        finally
        {
            scopeLock.Release();
        }
    }

    private static string ScopeOf(PbmCommand command) => command.Palette is "config" or "ban" ? command.Palette : "intent";
}
