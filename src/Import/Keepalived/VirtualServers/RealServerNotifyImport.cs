using System.Collections.Immutable;

namespace HaActors.Import.Keepalived.VirtualServers;

/// <summary>Imports the programs for the state changes of a virtual server's real servers.</summary>
/// <param name="real">The real servers in file order, which determines their names.</param>
internal sealed class RealServerNotifyImport(
    KeepalivedBlock server, KeepalivedBlock[] real, KeepalivedGlobals global, ImportWarnings warnings)
{
    private static readonly string[] Keywords = ["notify_up", "notify_down"];

    public void Write(HoconBlock backend)
    {
        var checkedServers = Array.FindAll(real, each => each.Inner.Any(RealServerCheckImport.IsChecker));
        foreach (var keyword in Keywords)
        {
            var command = ReadCommand(keyword);
            if (!command.IsEmpty)
                global.WriteDefaultUser(backend, FindLine(real, keyword)!);
            if (!command.IsEmpty)
                backend.SetList(keyword.Replace('_', '-'), command);
        }

        WriteNotifyFirst(backend, checkedServers);
    }

    private static Statement? FindLine(IEnumerable<KeepalivedBlock> servers, string keyword) =>
        servers.Select(each => each.FindLast(keyword)?.Head).FirstOrDefault(line => line is not null);

    /// <summary>keepalived always reports a failed first check, and a successful one only with <c>alpha</c> (ipwrapper.c).</summary>
    private void WriteNotifyFirst(HoconBlock backend, KeepalivedBlock[] servers)
    {
        var byAlpha = servers.ToLookup(each => RealServerCheckImport.StartsDown(server, each));
        var down = FindLine(servers, "notify_down");
        if ((down ?? FindLine(byAlpha[true], "notify_up")) is not { } line)
            return;
        backend.Set("notify-first", "true");
        warnings.AddDifference(line, "notify-first can also run the programs of real servers after a reload or a cluster rejoin.");
        if (down is not null)
            warnings.AddDifference(down, "a program that stops keepalived no longer moves the VIP. Set requires = [BACKEND] instead.");
        if (FindLine(byAlpha[false], "notify_up") is { } up)
        {
            warnings.AddChanged(up, up.Keyword, "the program also runs for a server that is up at start, because notify-first applies "
                + "to both states. Check that an extra run is harmless.");
        }
    }

    /// <summary>A backend has one program per state. If the servers have different programs, a shell selects among them.</summary>
    private ImmutableArray<string> ReadCommand(string keyword)
    {
        var programs = Array.ConvertAll(real, each => each.ReadValue(keyword).Trim());
        if (programs.Distinct().ToArray() is [var shared])
            return shared.Length == 0 ? [] : Split(shared);
        var cases = programs.Index().Where(each => each.Item.Length > 0)
            .Select(each => $"s{each.Index + 1}) exec {ProgramImport.ToShellCommand(Split(each.Item))};;");
        return ["/bin/sh", "-c", $"case $HA_SERVER in {string.Join(' ', cases)} esac"];

        static ImmutableArray<string> Split(string program)
        {
            var (command, arguments) = ProgramImport.FromCommandLine([.. program.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
            return [command, .. arguments];
        }
    }
}
