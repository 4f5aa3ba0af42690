using System.Globalization;
using System.Net.Sockets;
using HaActors.Config;

namespace HaActors.Host.Admin.Management;

/// <summary>Determines the access level of a pbm client from the account that the kernel reports for its connection.</summary>
/// <param name="workers">Null if the process has none.</param>
internal sealed class AccessControl(PbmSettings settings, WorkerDetector? workers)
{
    /// <summary>
    /// The effective user id of this process. The Uid line of proc_pid_status(5) lists the real, effective, saved and file system ids.
    /// </summary>
    public static readonly uint OwnUser = uint.Parse(
        File.ReadLines("/proc/self/status").First(line => line.StartsWith("Uid:", StringComparison.Ordinal)).Split('\t')[2],
        CultureInfo.InvariantCulture);

    /// <summary>Returns the reason why the client may not run the command, or null if it may.</summary>
    public string? Authorize(Socket client, PbmCommand command)
    {
        // Skip identifying the client if every client may run the command. Identifying a TCP client reads the kernel's whole connection
        // table.
        if (command.Level == PbmLevel.User && command.Level <= settings.Others && command.Level <= settings.Remote)
            return null;
        var caller = Caller.Identify(client);
        var (key, level) = caller.IsLocal ? ("others", settings.Others) : ("remote", settings.Remote);
        if (command.IsPermittedAt(level) || HasFullAccess(caller))
        {
            return command.Level > PbmLevel.User && IsWorker(caller)
                ? $"{command} is refused, because this connection may come from the node's worker. Use ha.admin.pbm.socket directly."
                : null;
        }

        var members = settings is { Group.Length: > 0, Socket.Length: > 0 }
            ? $" and, through {settings.Socket}, members of the group {settings.Group}"
            : "";
        return $"{command} is restricted to root{members}. Your level is {level.ToString().ToLowerInvariant()} (ha.admin.pbm.{key}).";
    }

    /// <summary>True for root and the node's own account, on the socket file. On the port, such a client may be a proxy.</summary>
    public bool IsOwner(Socket client) => client.AddressFamily == AddressFamily.Unix
        && Caller.Identify(client) is { User: { } user } caller && (user == 0 || user == OwnUser) && !IsWorker(caller);

    /// <summary>True for root, the node's own account and members of the configured group, but not for a worker.</summary>
    public bool IsPrivileged(Caller caller) => HasFullAccess(caller) && !IsWorker(caller);

    /// <summary>True for a worker, and for a client on another machine that may read only the state.</summary>
    public bool IsViewer(Socket client)
    {
        try
        {
            var caller = Caller.Identify(client);
            return caller.IsLocal ? IsWorker(caller) : settings.Remote < PbmLevel.Operator;
        }
        catch (ObjectDisposedException)
        {
            // The client has left while its command was running.
            return true;
        }
    }

    private bool IsWorker(Caller caller) => workers?.MayBeWorker(caller) == true;

    private bool HasFullAccess(Caller caller) =>
        caller.User is { } user
        && (user == 0 || user == OwnUser || (FindGroupId(settings.Group) is { } group && caller.Groups.Contains(group)));

    /// <summary>Not cached, because the group may be created while the node runs.</summary>
    private static uint? FindGroupId(string name)
    {
        if (name.Length == 0 || !File.Exists("/etc/group"))
            return null;
        // group(5): name:password:id:members
        var entry = File.ReadLines("/etc/group").Select(line => line.Split(':'))
            .FirstOrDefault(fields => fields.Length > 2 && fields[0] == name);
        return entry != null && uint.TryParse(entry[2], CultureInfo.InvariantCulture, out var id) ? id : null;
    }
}
