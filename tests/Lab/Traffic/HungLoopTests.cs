using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using HaActors.Lab.Network;
using HaActors.Net.Native.Processes;

namespace HaActors.Lab.Tests.Traffic;

public sealed partial class HungLoopTests
{
    private const string Vip = "10.77.0.101";
    private const int Seize = 0x4206, Interrupt = 0x4207;       // PTRACE_SEIZE, PTRACE_INTERRUPT

    [SkippableFact]
    public void Node_feeds_the_systemd_watchdog_until_a_loop_hangs_and_then_releases_its_vip_and_exits()
    {
        using var cluster = LabCluster.Named(Programs.Folder, "a");
        using var hosts = LabFixture.Hosts(cluster);
        var notify = Path.Combine(LabNetwork.StateFolder, "notify");
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(notify));
        var node = cluster.Nodes[0];
        node.Environment.AddRange([$"NOTIFY_SOCKET={notify}", "WATCHDOG_USEC=60000000"]);
        cluster.Start($$"""ha.vips.web { id = 51, addresses = ["{{Vip}}/24"] }""");
        var feeds = 0;
        LabFixture.Until(() => (feeds += TakeFeeds(systemd)) > 0 && OwnsVip(), TimeSpan.FromSeconds(60), "the node runs");

        var loop = Directory.GetDirectories($"/proc/{node.ProcessId}/task").First(task => ReadName(task) == "ha-loop-0\n");
        // The loop's thread stays stopped for as long as the thread that traces it exists.
        NamespaceThread.Start("a", () =>
        {
            var id = int.Parse(Path.GetFileName(loop), CultureInfo.InvariantCulture);
            Assert.Equal((0, 0), (ptrace(Seize, id, 0, 0), ptrace(Interrupt, id, 0, 0)));
            TakeFeeds(systemd);
            LabFixture.Until(() => !OwnsVip(), TimeSpan.FromSeconds(60), "the VIP is released");
        }).Join();

        LabFixture.Until(() => !node.IsRunning, LabFixture.ResponseTimeout, "the node exits");
        Assert.Contains("Event loop 0 has made no progress", File.ReadAllText(node.Log));
        Assert.InRange(TakeFeeds(systemd), 0, 4);
    }

    private static bool OwnsVip() => LabNetwork.ReadAddresses("a").Contains(Vip);

    private static string ReadName(string task) => KernelFile.Read($"{task}/comm");

    private static int TakeFeeds(Socket systemd)
    {
        var feeds = 0;
        var message = new byte[256];
        while (systemd.Available > 0)
        {
            if (message.AsSpan(0, systemd.Receive(message)).SequenceEqual("WATCHDOG=1"u8))
                feeds++;
        }

        return feeds;
    }

    [LibraryImport("libc")]
    private static partial int ptrace(int request, int thread, nint address, nint data);
}
