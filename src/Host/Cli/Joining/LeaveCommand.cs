using System.Diagnostics;
using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Common;
using HaActors.Host.Revisions;
using HaActors.Host.State;
using HaActors.Net.Native;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli.Joining;

/// <summary><c>haactors leave</c>: retires the running node, waits until it has stopped, and disables its service.</summary>
/// <param name="keyboard">Null in a script, which is asked nothing.</param>
internal sealed class LeaveCommand(string file, string stateFolder, TextReader? keyboard, TextWriter output)
{
    private static readonly TimeSpan StopReserve = TimeSpan.FromMinutes(1);

    public async Task<int> RunAsync(string timeout, bool isForced)
    {
        using var variables = ServiceEnvironment.Borrow(file, output);
        using var loader = NodeLoader.CreateReadOnly(file, stateFolder);
        var reader = new HaConfigReader(Interfaces.ReadLocal(), Environment.MachineName);
        var read = loader.Load(reader);
        var settings = read.Settings ?? reader.ReadMachine(read.Own) ?? throw new RevisionException(string.Join('\n', read.Errors));
        if (StoredState.ReadMembers(stateFolder) is not { IsRetired: true })
            await RetireAsync(new LocalNode(settings.Admin.Pbm.Socket) { IsInteractive = keyboard is not null }, timeout, isForced);

        // A signal from systemd would cut the graceful stop short.
        if (!await LocalNode.WaitAsync(() => Task.FromResult(!FolderLock.IsHeld(stateFolder)), settings.ShutdownTimeout + StopReserve))
            throw new RevisionException("the node has left the cluster, but has not stopped; run systemctl disable --now haactors");
        if (file == CommonOptions.DefaultConfig && Directory.Exists("/run/systemd/system"))
            await DisableServiceAsync();
        output.WriteLine($"{settings.Services.Node.Name} has left the cluster.");
        var files = read.Overlay?.Files.Select(each => each.Original).Distinct().Where(File.Exists).ToList();
        if (files is [_, ..])
        {
            output.WriteLine(
                $"The cluster keeps its copies of {NameList.Format(files)}. If this machine renews or generates one, move that job to "
                + "another node, after haactors config fetch FILE there.");
        }

        return ExitStatus.Success;
    }

    private async Task RetireAsync(LocalNode node, string timeout, bool isForced)
    {
        var result = await node.RunAsync(output, "cluster", "retire", "-timeout", timeout, "-force", isForced ? "yes" : "no");
        if (result.Confirmation is null || keyboard is null || isForced)
        {
            output.WriteLine(result.Kind == AnswerKind.Output ? result.Text : throw new RevisionException(result.Text));
            return;
        }

        output.Write($"{result.Text}\n{result.Confirmation.Question} [y/N] ");
        if (keyboard.ReadLine()?.Trim().ToLowerInvariant() is not ("y" or "yes"))
            throw new RevisionException("the node stays a member");
        await RetireAsync(node, timeout, isForced: true);
    }

    // A failure does no harm, because the node refuses to start.
    private static async Task DisableServiceAsync()
    {
        if (InstalledPrograms.Find("systemctl") is { } systemctl)
            await Process.RunAsync(systemctl, ["disable", "--now", "haactors"]);
    }
}
