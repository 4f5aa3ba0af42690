using System.Net;
using HaActors.Config;
using HaActors.Config.Nodes;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Host.Admin.Management;
using HaActors.Host.Cli.Setup;
using HaActors.Host.Common;
using HaActors.Host.Joining;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Host.State;
using HaActors.Host.Upgrade;
using HaActors.Import;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.PbmProtocol;

namespace HaActors.Host.Cli.Joining;

/// <summary><c>haactors invite</c>: prepares a single node for a cluster while it serves, and prints a token.</summary>
internal sealed class InviteCommand(string file, string stateFolder, TextWriter output, TextWriter errors)
{
    private readonly Interfaces _interfaces = Interfaces.ReadLocal();

    public async Task<int> RunAsync(IReadOnlyList<string> vips, string interfaceName, string expires)
    {
        ClusterPalette.ParseLifetime(expires);
        using var variables = ServiceEnvironment.Borrow(file, errors);
        var read = Load();
        var settings = read.Settings!;
        var node = new LocalNode(settings.Admin.Pbm.Socket);
        // A seed that is down may be the machine to invite. Without a key it must count, because a new key would lock it out.
        var nodes = (await node.ListNodeStatesAsync()).Count(state => state is not ("down" or "stopped") || settings.Cluster.Key is null);
        var isAlone = nodes <= 1 && read.Overlay is null;
        var newVips = vips.Where(vip => !Endpoints.TryParsePrefix(vip, out var prefix)
            || !settings.Services.Vips.Any(known => known.Addresses.Contains(prefix))).ToList();
        var assigned = _interfaces.ByName.Values.SelectMany(prefixes => prefixes, (_, prefix) => prefix.Address);
        if (newVips.Find(vip => assigned.Contains(ParseVip(vip))) is { } taken)
            throw new RevisionException($"--vip {taken}: this machine has that address; a VIP must be an unused one");
        if (newVips.Count > 0 && !isAlone)
            throw new RevisionException($"--vip {newVips[0]}: the cluster exists already; add the VIP with haactors edit");
        if (isAlone && settings.Cluster.Tls is null)
            await FoundClusterAsync(node, read, newVips, interfaceName);

        settings = Load().Settings!;
        var own = settings.Services.Node;
        if (interfaceName.Length > 0 && interfaceName != own.Interface)
            throw new RevisionException($"--interface {interfaceName}: the node runs on {own.Interface}; see ha.node.interface");
        var token = await node.QueryAsync("cluster", "token", "-expires", expires);
        if (settings.Services.Vips.IsEmpty)
            errors.WriteLine("note: there is no VIP, so no address fails over. Add one with invite --vip, or after the join with edit.");
        errors.WriteLine("Members of a cluster are root on each other, so keep the token secret.");
        errors.WriteLine($"To withdraw it, run: haactors cluster revoke {JoinToken.Parse(token)?.Id}");
        errors.WriteLine($"It admits one machine within {expires}. Run this there as root:");
        var port = settings.Cluster.Port;
        var join = $"haactors join {(port == JoinCommand.DefaultPort ? own.Address : new IPEndPoint(own.Address, port))} {token}";
        if (isAlone && !settings.Services.Vips.IsEmpty && FormatStopCommand() is { } stop)
            errors.WriteLine($"First add --check to the last command, while the old programs run. If that passes:\n{stop}");
        output.WriteLine(join);
        return ExitStatus.Success;
    }

    /// <summary>Returns null unless the node's file was imported.</summary>
    private string? FormatStopCommand() => ImportCommand.FindServices(File.ReadLines(file).FirstOrDefault() ?? "") is { } services
        ? ReplacedUnits.FormatRetire(services)
        : null;

    private ConfigResult Load()
    {
        using var loader = NodeLoader.CreateReadOnly(file, stateFolder);
        var read = loader.Load(new HaConfigReader(_interfaces, Environment.MachineName));
        RevisionException.ThrowIfAny(read.Errors);
        return read;
    }

    private Enrollment SelectAddress(HostSettings settings, List<string> vips, string interfaceName)
    {
        var current = Enrollment.Of(settings, file);
        if (current.Interface != DefaultInterface.Loopback)
            return current;

        var candidates = _interfaces with
        {
            ByName = _interfaces.ByName.RemoveRange(_interfaces.ByName.Keys.Where(key => interfaceName.Length > 0 && key != interfaceName)),
        };
        var own = DefaultInterface.Find(candidates, nodes: [], [.. vips.Select(ParseVip)]) ?? throw new RevisionException(
            $"name the interface that leads to the other nodes with --interface; this machine has {_interfaces.NameList}");
        return current with { Interface = own.Interface, Address = $"{own.Prefix.Address}" };
    }

    private static IPAddress ParseVip(string text) => ParsePrefix(text).Address;

    private static IpPrefix ParsePrefix(string text) => Endpoints.TryParsePrefix(text, out var prefix)
        ? prefix
        : throw new RevisionException($"--vip {text}: must be an address with a prefix length, such as 10.0.0.100/24");

    // The files are ahead of the node after init, or after an invite that was interrupted.
    private async Task<bool> IsReadyAsync(LocalNode node, Enrollment self)
    {
        var reload = await node.RunAsync(TextWriter.Null, "config", "reload");
        if (reload.Text.Contains(FilePublisher.ListsEnded, StringComparison.Ordinal))
            errors.WriteLine($"note: invite has reloaded the node, so {FilePublisher.ListsEnded}");
        return reload.Kind == AnswerKind.Output
            && (await node.RunAsync(TextWriter.Null, "config", "history")).Kind == AnswerKind.Output
            && (await node.QueryAsync("node", "show", "-o", "json")).Contains(self.Address, StringComparison.Ordinal);
    }

    /// <summary>The VIP, which is configuration, and an override for each line of the file that rules out a cluster.</summary>
    private IEnumerable<string> ListAdditions(HostSettings settings, ConfigObject own, List<string> vips, Enrollment self)
    {
        if (vips.Count > 0)
        {
            var id = VipSurvey.SelectId(self.Interface, [.. vips.Select(ParsePrefix)], settings.Services, errors);
            yield return FileExtension.FormatVip(vips, settings.Services, id);
        }

        if (settings.Admin.Apply is null && own.Find(["ha", "admin", "apply", "enabled"]) is not null)
            yield return "ha.admin.apply.enabled = on";
        if (own.Find(["ha", "node", "interface"]) is ConfigScalar { Text: DefaultInterface.Loopback })
            yield return $"ha.node.interface = {HoconText.Quote(self.Interface)}";
    }

    private async Task FoundClusterAsync(LocalNode node, ConfigResult read, List<string> vips, string interfaceName)
    {
        var settings = read.Settings!;
        var self = SelectAddress(settings, vips, interfaceName);
        List<string> additions = [.. ListAdditions(settings, read.Own!.Root, vips, self)];
        if (await IsReadyAsync(node, self) && additions.Count == 0)
            return;
        if (!FolderLock.IsHeld(stateFolder))
            throw new RevisionException($"the node does not use {stateFolder}; name its {StateFolder.Variable} with --state");

        await node.WaitForMembersAsync(1);
        using var extension = new FileExtension(file);
        extension.Append(additions);
        if (settings.Cluster.Key is null)
            extension.CreateKey(stateFolder);
        await UpgradeAsync(node, self);
        extension.Keep();
        foreach (var line in additions)
            errors.WriteLine($"Added to {file}: {line}");
        await node.WaitForMembersAsync(1);
    }

    private async Task UpgradeAsync(LocalNode node, Enrollment self)
    {
        var previous = StoredState.ReadMembers(stateFolder);
        StoredState.WriteMembers(stateFolder, (previous ?? MemberList.Create(self.Cluster)) with { Self = self });
        try
        {
            Load();
            errors.WriteLine("Preparing this node for a cluster. It keeps serving.");
            var upgrade = new UpgradeNode(OwnProgram.Command);
            if (await UpgradeCommand.RunAsync(node.SocketPath, upgrade, TextWriter.Null, errors) != ExitStatus.Success)
                throw new RevisionException($"{file} is unchanged");
        }
        catch
        {
            StoredState.WriteMembers(stateFolder, previous);
            throw;
        }
    }
}
