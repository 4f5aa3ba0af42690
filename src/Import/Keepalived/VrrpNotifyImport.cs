using System.Collections.Immutable;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Imports everything that runs when a <c>vrrp_instance</c> changes its state: routes, its own notify programs, and those of its sync
/// group.
/// </summary>
/// <param name="group">The sync group whose programs run with this instance; null if there is none.</param>
internal sealed class VrrpNotifyImport(KeepalivedBlock instance, KeepalivedBlock? group, KeepalivedGlobals global, ImportWarnings warnings)
{
    private static readonly string[] Keywords = ["notify_master", "notify_backup", "notify_fault", "notify_stop", "notify"];

    public void Write(HoconBlock vip, IEnumerable<HoconItem> subnetRoutes, RoutingLines lines)
    {
        var routes = new VirtualRouteImport(WriteUser(vip) is null or "root" or "root:root", lines, warnings);
        routes.Write(vip, instance, subnetRoutes);
        if (routes.NeedsPrograms)
            vip.SetQuoted("script-user", "root");
        foreach (var keyword in Keywords)
        {
            var steps = keyword == "notify" ? [] : routes.BuildIpCommands(isMaster: keyword == "notify_master").ToList();
            var (program, shared) = (ReadProgram(instance, keyword), ReadProgram(group, keyword));
            if (program.IsEmpty && keyword != "notify")
            {
                program = shared;
            }
            else if (!shared.IsEmpty)
            {
                // The notify program of a sync group gets four arguments: the word GROUP, the group's name, the state, and the priority 0
                // (keepalived.conf(5)).
                steps.Add(keyword == "notify"
                    ? $"{ProgramImport.ToShellCommand([.. shared, "GROUP", group!.Head[1]])} \"$HA_STATE\" 0"
                    : ProgramImport.ToShellCommand(shared));
            }

            if (steps.Count > 0)
            {
                program = program.IsEmpty
                    ? ["/bin/sh", "-c", string.Join("; ", steps)]
                    : ["/bin/sh", "-c", $"{string.Join("; ", steps)}; exec \"$@\"", "sh", .. program];
            }

            if (!program.IsEmpty)
                vip.SetList(keyword.Replace('_', '-'), program);
        }

        if (string.Join("; ", routes.BuildRestoreCommands()) is { Length: > 0 } restore)
            vip.SetList("notify-restore", ["/bin/sh", "-c", restore]);

        if ((instance.FindLast("notify_backup") ?? instance.FindLast("notify") ?? group?.FindLast("notify_backup")
                ?? group?.FindLast("notify")) is { } backup
            && InitialState.Read(instance, warnings) is { IsMaster: true, Priority: InitialState.OwnerPriority })
        {
            warnings.AddDifference(backup.Head, "a node notifies BACKUP before MASTER when it starts. keepalived at priority 255 starts "
                + "as MASTER. Check that the program tolerates this.");
        }

        if (instance.FindLast("notify") is { } notify && ImportNames.Sanitize(instance.Head[1]) is var name && name != instance.Head[1])
            warnings.AddNeedsAction(notify.Head, "notify", $"the program now receives the name {name} instead of {instance.Head[1]}.");
    }

    /// <summary>Returns the account that the programs run as; null if there are no programs.</summary>
    private string? WriteUser(HoconBlock vip)
    {
        var lines =
            Keywords.SelectMany(keyword => new[] { instance.Consume(keyword, 4), group?.Consume(keyword, 4) }).OfType<Statement>().ToList();
        if (lines.Count == 0)
            return null;
        if (lines.Find(line => line.Words.Length > 2) is not { } first)
        {
            global.WriteDefaultUser(vip, lines[0]);
            return global.ScriptUser;
        }

        var user = UserOf(first);
        vip.SetQuoted("script-user", user, first);
        foreach (var line in lines.Where(line => UserOf(line) != user))
            warnings.AddNeedsAction(line, $"all programs of this VIP run as {user}. Check that this program works under that account.");
        return user;

        string UserOf(Statement line) => line.Words.Length > 2 ? KeepalivedGlobals.ParseUser(line, 2) : global.ScriptUser;
    }

    private ImmutableArray<string> ReadProgram(KeepalivedBlock? block, string keyword)
    {
        if (block?.FindLast(keyword)?.Head is not { } head)
            return [];
        ImmutableArray<string> words = [.. head[1].Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        if (words.IsEmpty)
        {
            warnings.AddNeedsAction(head, "not imported: the program is missing.");
            return [];
        }

        // sh -c assigns the arguments after the command string to $0, $1 and so on.
        var (command, arguments) = ProgramImport.FromCommandLine(words);
        return (keyword, command, arguments) is ("notify", "/bin/sh", ["-c", var line])
            ? [command, "-c", $"{line} \"$@\"", "sh"]
            : [command, .. arguments];
    }
}
