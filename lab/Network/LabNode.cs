using System.Diagnostics;

namespace HaActors.Lab.Network;

/// <summary>One machine of the lab: a real <c>haactors node</c> process in a namespace, with its configuration and log.</summary>
/// <param name="name">The node name, which is also the host name in <see cref="LabNetwork"/>.</param>
/// <param name="address">The node's own address.</param>
/// <param name="programs">See <see cref="Programs"/>.</param>
/// <param name="clusterAddress">The address for cluster traffic, on <c>eth1</c>; null to use the node's own address.</param>
public sealed class LabNode(string name, string address, string programs, string? clusterAddress = null) : IDisposable
{
    /// <summary>The loopback port of the status pages.</summary>
    public const int PagesPort = 9000;

    /// <summary>The environment that systemd gives a node, as NAME=VALUE.</summary>
    internal static readonly string[] UnitEnvironment = ReadUnit("Environment=");

    private Process? _process;
    private StartLog? _startLog;

    public string Name => name;

    public string Address => address;

    public string ClusterAddress => clusterAddress ?? address;

    /// <summary>The folder that contains haactors and pbm. A change takes effect at the next start.</summary>
    public string Programs { get; set; } = programs;

    /// <summary>
    /// True if the programs are an earlier version that supports fewer configuration keys. Affects the next <see cref="WriteConfig"/>.
    /// </summary>
    public bool IsEarlierVersion { get; set; }

    /// <summary>The path of the node's output, across all its starts.</summary>
    public string Log => Path.Combine(LabNetwork.StateFolder, $"{name}.log");

    /// <summary>Environment variables as NAME=VALUE, applied at the next start.</summary>
    public List<string> Environment { get; } = [];

    /// <summary>USER:PASSWORD for the status pages, as in <c>ha.admin.http.auth</c>; null if they need no authentication.</summary>
    public string? Login { get; set; }

    /// <summary>Settings that the shared file overrides. Affects the next <see cref="WriteConfig"/>.</summary>
    public string Defaults { get; set; } = "";

    /// <summary>The path of the node's own configuration.</summary>
    public string Config => Path.Combine(LabNetwork.StateFolder, $"{name}.conf");

    /// <summary>Writes the node's own configuration file, which includes the file with the settings that all nodes share.</summary>
    /// <param name="own">More lines for this node only.</param>
    public void WriteConfig(string shared, string own = "") => File.WriteAllText(Config, $$"""
        {{Defaults}}
        include "{{shared}}"
        ha.node { name = {{name}}, interface = {{(clusterAddress is null ? "eth0" : "eth1")}}, address = "{{ClusterAddress}}" }
        ha.vip-defaults.interface = eth0
        ha.admin.http.bind = "127.0.0.1:{{PagesPort}}"
        {{(IsEarlierVersion ? "" : $"ha.admin.pbm.socket = \"{Path.Combine(LabNetwork.StateFolder, $"{name}.pbm")}\"")}}
        {{own}}

        """);

    /// <summary>Gives the node a state folder that survives its restarts, as systemd's StateDirectory does.</summary>
    public void UseStateFolder() =>
        Environment.Add($"STATE_DIRECTORY={Directory.CreateDirectory(Path.Combine(LabNetwork.StateFolder, $"{name}.state")).FullName}");

    /// <param name="wrapper">A program and its arguments through which to start the node; empty for none.</param>
    public void Start(params string[] wrapper)
    {
        _startLog = new StartLog(Log);
        // Reset SIGHUP to its default action. The lab may have been started with SIGHUP ignored (for example by nohup), and .NET keeps
        // ignoring a signal that was ignored at startup.
        _process = Shell.Start(
            Log,
            "ip",
            [
                "netns", "exec", LabNetwork.NamespaceOf(name), .. wrapper, "env", "--default-signal=HUP", .. UnitEnvironment,
                .. Environment, Path.Combine(Programs, "haactors"), "node", "--config", Config,
            ]);
        File.WriteAllText(Path.Combine(LabNetwork.StateFolder, $"{name}.pid"), $"{_process.Id}\n");
    }

    /// <summary>Waits for the line that the node logs as it reports READY=1 to systemd. It then accepts clients and commands.</summary>
    public void AwaitReady() => _startLog!.Await(Running, $"node {name} serves ");

    /// <summary>Sends SIGKILL, to simulate a crash or the OOM killer.</summary>
    public void Kill()
    {
        LabNative.Signal(Running.Id, LabNative.SigKill);
        Running.WaitForExit();
    }

    /// <summary>Sends SIGSTOP, then SIGCONT after a delay. Meanwhile the kernel responds but the process does not.</summary>
    public void Pause(TimeSpan time)
    {
        NodeProcesses.Signal(Running.Id, LabNative.SigStop);
        Thread.Sleep(time);
        NodeProcesses.Signal(Running.Id, LabNative.SigContinue);
    }

    /// <summary>Stops the process and drops the host's frames while an action runs, as a snapshot of a virtual machine does.</summary>
    public void PauseMachine(Action meanwhile)
    {
        var table = $"bridge paused_{Name}";
        LabNetwork.RunSwitchNft($"add table {table}; add chain {table} frames {{ type filter hook forward priority 0; }}; "
            + $"add rule {table} frames iifname {Name} drop; add rule {table} frames oifname {Name} drop");
        NodeProcesses.Signal(Running.Id, LabNative.SigStop);
        meanwhile();
        LabNetwork.RunSwitchNft($"delete table {table}");
        NodeProcesses.Signal(Running.Id, LabNative.SigContinue);
    }

    /// <summary>Sends SIGTERM and returns the node's exit status.</summary>
    /// <exception cref="LabException">The node is still running after 30 s.</exception>
    public int Stop()
    {
        LabNative.Signal(Running.Id, LabNative.SigTerm);
        return Running.WaitForExit(TimeSpan.FromSeconds(30))
            ? Running.ExitCode
            : throw new LabException($"{name}: still running 30 s after SIGTERM; its log: {Log}");
    }

    /// <summary>
    /// Like <see cref="Stop"/>, but stops the node with the hand-over command of another version of the program. That command keeps the
    /// connections open.
    /// </summary>
    /// <param name="programs">The folder of that version.</param>
    public int HandOver(string programs)
    {
        var process = Running.Id;
        var (status, _, error) = Shell.Try(
            "ip", "netns", "exec", LabNetwork.NamespaceOf(name), Path.Combine(programs, "haactors"), "hand-over", "--config", Config,
            "--", "sh", "-c", $"kill {process}; while kill -0 {process} 2>/dev/null; do sleep 0.1; done");
        return status == 0 && Running.WaitForExit(TimeSpan.FromSeconds(1))
            ? Running.ExitCode
            : throw new LabException($"{name}: hand-over ended with {status}: {error.Trim()}");
    }

    public int ProcessId => Running.Id;

    public List<int> WorkerIds => NodeProcesses.FindWorkers(ProcessId);

    public bool IsRunning => _process is { HasExited: false };

    /// <summary>Resident memory in MB and CPU seconds of the node and its workers, from proc(5). Shared pages count twice.</summary>
    public (double ResidentMegabytes, double CpuSeconds) Resources()
    {
        var processes = WorkerIds.Prepend(ProcessId).Select(Process.GetProcessById).ToList();
        return (processes.Sum(each => each.WorkingSet64) / 1048576.0, processes.Sum(each => each.TotalProcessorTime.TotalSeconds));
    }

    /// <summary>
    /// Returns the rows that <c>pbm … show -o json</c> would print; empty while the node does not respond. Uses the status pages, because
    /// callers poll and each pbm run costs as much CPU time as a node uses in several seconds.
    /// </summary>
    public IReadOnlyList<IReadOnlyDictionary<string, string>> ShowTable(string palette) =>
        PageReader.ParseTable(PageReader.Read(name, PagesPort, $"/{palette}.json", Login));

    /// <summary>Runs the management client in the node's namespace.</summary>
    public (int Status, string Output, string Error) Pbm(params string[] arguments) =>
        Shell.Try("ip", ["netns", "exec", LabNetwork.NamespaceOf(name), Path.Combine(Programs, "pbm"), "127.0.0.1:9110", .. arguments]);

    /// <summary>The arguments of <c>ip</c> that run the management client on the node's socket file.</summary>
    public string[] BuildPbmArguments(params string[] arguments) =>
    [
        "netns", "exec", LabNetwork.NamespaceOf(name), Path.Combine(Programs, "pbm"), Path.Combine(LabNetwork.StateFolder, $"{name}.pbm"),
        .. arguments,
    ];

    public void Dispose() => _process?.Dispose();

    private Process Running => _process ?? throw new LabException($"{name}: was never started");

    private static string[] ReadUnit(string key)
    {
        using var unit = new StreamReader(typeof(LabNode).Assembly.GetManifestResourceStream("haactors.service")!);
        return
        [
            .. unit.ReadToEnd()
                .Split('\n')
                .Where(line => line.StartsWith(key, StringComparison.Ordinal))
                .Select(line => line[key.Length..].Trim()),
        ];
    }
}
