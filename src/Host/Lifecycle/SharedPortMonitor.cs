using HaActors.Host.Preflight;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Status;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Reports other programs that listen on the node's TCP ports. They can do so if they began before an upgrade, or if the node may not
/// give its listeners to the reserved user.
/// </summary>
/// <param name="processes">The folder of the proc file system.</param>
internal sealed class SharedPortMonitor(NodeProblems problems, string processes = "/proc")
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private HashSet<ListeningSocket> _listeners = [];
    private List<ListeningSocket> _foreign = [];
    private List<ListeningSocket> _reported = [];

    public void Check()
    {
        var listeners = ListListeners();
        if (_foreign.Count == 0 && listeners.SetEquals(_listeners))
            return;
        _listeners = listeners;

        // A socket must be seen twice, because the worker closes a removed listener shortly after the node.
        var previous = _foreign;
        _foreign = FindForeign();
        var lasting = _foreign.Intersect(previous).DistinctBy(socket => socket.Endpoint).ToList();
        problems.Clear(ProblemKind.SharedPort, subject => !_foreign.Exists(socket => $"{socket.Endpoint}" == subject));
        foreach (var socket in lasting.Except(_reported))
        {
            var text = $"{DescribeOwner(socket)} also listens on {socket.Endpoint} and takes clients from this node. "
                + "Stop it, and mask its unit.";
            problems.Raise(ProblemKind.SharedPort, $"{socket.Endpoint}", text, ProblemSeverity.Bad);
        }

        _reported = lasting;
    }

    private static HashSet<ListeningSocket> ListListeners()
    {
        try
        {
            return [.. TcpListeners.List()];
        }
        catch (LinuxException)
        {
            // The kernel module tcp_diag is optional.
            return [];
        }
    }

    private List<ListeningSocket> FindForeign()
    {
        var descriptors = new ProcessFolder($"{processes}/self").ListDescriptors().ToHashSet();
        var own = _listeners.Where(socket => descriptors.Contains(socket.LinkTarget)).ToList();
        var endpoints = own.Select(socket => socket.Endpoint).ToLookup(endpoint => endpoint.Port);
        return [.. _listeners.Except(own).Where(socket => endpoints[socket.Endpoint.Port].Any(socket.Endpoint.Overlaps))];
    }

    private string DescribeOwner(ListeningSocket socket)
    {
        // Without CAP_SYS_PTRACE, the namespace and the descriptors of a more privileged process or of another user are hidden.
        var all = ProcessFolder.List(processes).ToList();
        var hidden = all.FindAll(process => process.Network.Length == 0);
        if (all.Except(hidden).FirstOrDefault(process => process.ListDescriptors().Contains(socket.LinkTarget)) is { } owner)
            return $"{owner.Name} (PID {owner.Id})";
        return hidden.Find(process => process.Name == "haproxy") is { } suspect
            ? $"another program (probably haproxy, PID {suspect.Id}; see ss -ltnp)"
            : "another program (see ss -ltnp)";
    }
}
