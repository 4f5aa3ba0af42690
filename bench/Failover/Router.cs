using HaActors.Lab.Network;

namespace HaActors.Bench.Failover;

/// <summary>A redundancy program that runs on every host of the segment and floats one address between them.</summary>
internal abstract class Router : IDisposable
{
    /// <summary>Name of the contender in reports.</summary>
    public abstract string Name { get; }

    /// <summary>
    /// The routers' own explanation of why the current owner has the address, with a line break before each line; empty if they give none.
    /// </summary>
    public virtual string Explanation => "";

    /// <summary>Starts or restarts the program on a host.</summary>
    public abstract void Start(string host);

    /// <summary>Simulates a crash by sending SIGKILL to all processes of the program on a host.</summary>
    public abstract void Kill(string host);

    /// <summary>Sends SIGTERM to the program on a host and waits for it to exit.</summary>
    public abstract void Stop(string host);

    /// <summary>
    /// True if the intended successor is ready to take over when the owner fails. The benchmark polls this property until it is true.
    /// </summary>
    public virtual bool IsSettled => true;

    /// <summary>Makes a host the preferred owner of the address. Called once, when all hosts are up.</summary>
    public virtual void SetPreferredHost(string host)
    {
    }

    /// <summary>Returns the program's own description of its last takeover on a host; empty if it has none.</summary>
    public virtual string DescribeLastTakeover(string host) => "";

    public virtual void Dispose()
    {
    }

    /// <summary>Runs a program in the background on a host, and writes its output to a file in the lab's folder.</summary>
    protected static void Launch(string host, string program, params string[] arguments) => Shell.Start(
        Path.Combine(LabNetwork.StateFolder, $"{host}.log"), "ip", ["netns", "exec", LabNetwork.NamespaceOf(host), program, .. arguments])
            .Dispose();

    /// <summary>Sends a signal to every process of that name inside a host.</summary>
    protected static void Signal(string host, string program, int signal)
    {
        foreach (var pid in FindProcesses(host, program))
            LabNative.Signal(pid, signal);
    }

    /// <summary>Ids of the processes of that name inside a host.</summary>
    protected static IEnumerable<int> FindProcesses(string host, string program) =>
        LabNetwork.ListProcesses(host).Where(pid => CommandOf(pid) == program);

    private static string CommandOf(int pid)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/comm").Trim();
        }
        catch (IOException)
        {
            return "";      // exited after it was listed
        }
    }
}
