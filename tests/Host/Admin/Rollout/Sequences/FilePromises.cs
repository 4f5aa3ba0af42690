using System.Collections.Immutable;
using HaActors.Host.Admin.Commands;

namespace HaActors.Host.Tests.Admin.Rollout.Sequences;

/// <summary>What the operator of one command has changed: the difference between two sets of clients.</summary>
internal sealed record Intent(ImmutableHashSet<Client> From, ImmutableHashSet<Client> To)
{
    public static readonly Intent None = new([], []);

    public ImmutableHashSet<Client> Added => To.Except(From);

    public ImmutableHashSet<Client> Removed => From.Except(To);

    /// <summary>True if the operator knowingly admits revoked clients again.</summary>
    public bool Readmits { get; init; }

    /// <summary>True if the node cannot tell the file from a stale one.</summary>
    public bool MayBeRefused { get; init; }

    /// <summary>True if the file has not changed on this node, so that the command may name it and leave it out.</summary>
    public bool MayBeLeftOut { get; init; }
}

/// <summary>
/// Checks four promises by who is admitted and who is blocked after each command. The earlier one wins a conflict.
/// <list type="number">
/// <item>What was revoked stays revoked.</item>
/// <item>A command that succeeds has applied what its operator changed.</item>
/// <item>A rollback can be undone, and does not lock everyone out.</item>
/// <item>Unattended jobs keep working. A refusal changes nothing, and names a command that resolves it.</item>
/// </list>
/// </summary>
internal sealed class FilePromises(FileSite site, Action<string> log)
{
    /// <summary>The clients that an operator has removed, and that none has admitted again.</summary>
    public ImmutableHashSet<Client> Revoked { get; set; } = [];

    public static string Format(IEnumerable<Client> clients) => $"[{string.Join(' ', clients.OrderBy(client => client.Id))}]";

    public static void Require(bool holds, int promise, string violation) => Assert.True(holds, $"Promise {promise}: {violation}");

    /// <summary>Whether a file has a revoked client, or another password for a deleted user.</summary>
    public bool HasRevoked(IEnumerable<Client> file)
    {
        var deleted = Revoked.Select(client => client.Id).Except(site.Admitted.Select(client => client.Id)).ToHashSet();
        return file.Any(client => Revoked.Contains(client) || deleted.Contains(client.Id));
    }

    public async Task<CommandResult> CheckAsync(string name, Intent intent, Func<Task<CommandResult>> command)
    {
        var before = site.Admitted;
        var blocked = site.Blocked;
        var result = await command();
        var after = site.Admitted;
        var outcome = result.Ok ? "ok" : "refused";
        log($"{name} +{Format(intent.Added)} -{Format(intent.Removed)}: {outcome}, admits {Format(after)}, blocks {site.Blocked}");
        Assert.DoesNotContain("secret.", result.Text + result.Warning);
        if (!result.Ok)
        {
            Require(after.SetEquals(before) && site.Blocked == blocked, 4, $"a refusal has changed something: {name}");
            Require(intent.MayBeRefused, 4, $"a job was refused: {name}: {result.Text}");
            return result;
        }

        if (intent.Readmits)
            Revoked = Revoked.Except(intent.Added.Intersect(after));
        Require(!after.Overlaps(Revoked), 1, $"a revoked client has returned: {name}");
        var isNamed = result.Warning is { } warning && warning.Contains(site.AccessFile) && warning.Contains("config publish");
        var missing = intent.Added.Except(after).Except(intent.Readmits ? [] : Revoked).Union(intent.Removed.Intersect(after));
        Require(missing.IsEmpty || (intent.MayBeLeftOut && isNamed), 2, $"a change was left out: {name}: {Format(missing)}");
        Require(intent != Intent.None || after.SetEquals(before), 4, $"an unrelated job has changed who is admitted: {name}");
        var meant = intent.Added.Union(intent.Removed).Select(client => client.Id).ToHashSet();
        Revoked = Revoked.Union(before.Except(after).Where(client => meant.Contains(client.Id)));
        return result;
    }
}
