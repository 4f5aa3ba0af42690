using System.Diagnostics;
using System.Net;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Config.Nodes;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Host.Cli.Setup;
using HaActors.Host.Common;
using HaActors.Host.Joining;
using HaActors.Host.Lifecycle;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Host.State;
using HaActors.Import;
using HaActors.Import.Review;
using HaActors.Net.Common;
using HaActors.Net.Files;
using HaActors.Net.Native;

namespace HaActors.Host.Cli.Joining;

/// <summary><c>haactors join</c>: checks this machine, fetches the configuration, and changes both sides only if it is usable.</summary>
internal sealed class JoinCommand(NodeFiles files, TextWriter output, TextWriter errors)
{
    public const int DefaultPort = 4053;

    private const int MaxTokenFileBytes = 4096;

    // Covers the first health checks and the transfer of certificates.
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(15);

    private readonly Interfaces _interfaces = Interfaces.ReadLocal();

    /// <summary>Empty for the host name.</summary>
    public string Name { get; init; } = "";

    public bool StartsService { get; init; }

    /// <summary>True to stop after the checks, which keepalived and HAProxy do not disturb.</summary>
    public bool OnlyChecks { get; init; }

    /// <summary>The old files of this machine, unless they are in the usual places.</summary>
    public ImportOptions GivenFiles { get; init; } = new(null, [], null);

    private string NodeName => Name.Length > 0 ? Name : Environment.MachineName;

    /// <summary>A file or the input may also hold the whole line that <c>invite</c> has printed.</summary>
    public static JoinToken ReadToken(string? argument, string file, TextReader input)
    {
        var text = (argument, file) switch
        {
            (null or "-", "") or (null, "-") => input.ReadLine() ?? "",
            (null, _) => FileText.Decode(InputFile.ReadBytes(file, MaxTokenFileBytes, allowsPipe: true)),
            (_, "") => argument,
            _ => throw new RevisionException("give either TOKEN or --token-file"),
        };
        return JoinToken.Parse(text.Trim().Split(' ')[^1])
            ?? throw new RevisionException("the token is incomplete or damaged; copy the whole line that haactors invite has printed");
    }

    public async Task<int> RunAsync(string address, JoinToken token)
    {
        if (!Endpoints.TryParseNode(address, DefaultPort, out var inviter))
            throw new RevisionException($"{address}: must be the IP address that haactors invite has printed");
        if (Name.Length > 0 && !Names.IsNodeName(Name))
            throw new RevisionException($"--name {Name}: {Names.NodeRule}");
        using var staged = new StagedFiles(files) { Owner = ServiceAccount.Find(files.StateFolder) };
        if (FolderLock.IsHeld(files.StateFolder))
            throw new RevisionException("a node is running here, and would lose its configuration. Stop it first: systemctl stop haactors");

        using var client = await JoinClient.ConnectAsync(IPEndPoint.Parse($"{inviter}"));
        var requirements = await client.FetchRequirementsAsync(token);
        var own = new IPEndPoint(client.OwnAddress, inviter.Port);
        HostSettings settings;
        JoinOffer offer;
        try
        {
            await CheckAsync(requirements, own);
            (offer, var key) = await client.FetchOfferAsync(NodeName, own.Port);
            (settings, var old, var blockers) = Stage(staged, offer, key, own, requirements);
            if (await RunsUnsupportedReleaseAsync(inviter, settings))
                throw client.CreateTooOldError();
            if (OnlyChecks)
                return ReportCheck(blockers, MachineReview.Rehearse(settings, old?.Translation, errors));
            foreach (var line in blockers.SelectMany(blocker => blocker.Format()))
                output.WriteLine(line);
            RequireStoppedDaemons(requirements);
            offer = await client.ConfirmAsync();
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            errors.WriteLine($"{e.Message}\nhaactors: nothing was changed. Correct this, and run the same command again.");
            return ExitStatus.BadConfiguration;
        }

        foreach (var copy in staged.Commit(offer, DateTimeOffset.UtcNow))
            output.WriteLine($"Kept a copy: {copy}");
        output.WriteLine($"Wrote {files.Config}, the cluster key and cluster revision {offer.History.Head.Number}.");
        if (StartsService && await TryStartServiceAsync())
            await WaitUntilServingAsync(settings, offer.Members.Length + 1);
        else
            output.WriteLine($"Start the node with: STATE_DIRECTORY={files.StateFolder} haactors run --config {files.Config}");
        return ExitStatus.Success;
    }

    private async Task CheckAsync(JoinRequirements requirements, IPEndPoint own)
    {
        var portError = StartCheck.FindBindError(own, "ha.cluster.port");
        RevisionException.ThrowIfAny(requirements.FindErrors(NodeName).Append(portError).OfType<string>());
        foreach (var member in requirements.Members)
            (await JoinProtocol.ConnectAsync(IPEndPoint.Parse(member.Endpoint), "this machine")).Dispose();
    }

    // The join's own exchange has no version, but a node names its release whenever it refuses a step of a rollout.
    private static async Task<bool> RunsUnsupportedReleaseAsync(HostPort inviter, HostSettings settings)
    {
        await using var cluster = new ClusterQueryClient(settings);
        var response = await cluster.SendAsync(new ClusterNode("", $"{inviter}"), new RolloutRequest.Renew(Guid.NewGuid()));
        return response is { Retry: not null, Release: null } || UnsupportedReleases.Contains(response.Release);
    }

    private static void RequireStoppedDaemons(JoinRequirements requirements)
    {
        if (requirements.FindRunningDaemons() is { } running)
            throw new RevisionException(running);
    }

    private int ReportCheck(List<Blocker> differences, MachineReview rehearsal)
    {
        var blockers = new BlockerList([.. differences, .. rehearsal.Blockers], GivenFiles.Accepted) { AcceptsClosures = true };
        foreach (var line in blockers.FormatOpen().Concat(rehearsal.Findings).Concat(blockers.FormatAccepted()))
            output.WriteLine(line);
        var differs = blockers.Open.Count > 0;
        output.WriteLine("Nothing was changed, and the token stays valid for this address.");
        output.WriteLine(differs
            ? "Do not join yet. Correct this with haactors edit on a node, or accept what is intended or corrected. Then check again."
            : "This machine can join.");
        return differs ? ExitStatus.BadConfiguration : ExitStatus.Success;
    }

    /// <returns>The node's settings, the machine's old files, and the harmful differences between them.</returns>
    private (HostSettings Settings, OldFiles? Old, List<Blocker> Blockers) Stage(
        StagedFiles staged, JoinOffer offer, string key, IPEndPoint own, JoinRequirements requirements)
    {
        var link = DefaultInterface.Find(_interfaces, [own.Address], vips: [])?.Interface ?? "";
        var host = Environment.MachineName;
        var others = offer.Members.Select(member => new KnownMember(member.Name, member.Endpoint)).Concat(offer.Roster);
        var members = MemberList.Create(offer.Cluster).Observe([new KnownMember(NodeName, $"{own}")], others, forgotten: []) with
        {
            Self = new Enrollment(offer.Cluster, own.Port, NodeName, link, $"{own.Address}", files.Config, files.Key),
        };
        var read = Read(offer.NodeFile);
        OldFiles? old = null;
        List<Blocker> blockers = [];
        if (ValuesOf(read) is { } copied)
        {
            old = OldFiles.Find(GivenFiles, copied, _interfaces, requirements.FindHaproxyPaths());
            var adapted = new MachineKeys(copied, _interfaces, link, old?.CompareWith(copied)).Adapt(offer.NodeFile);
            if (adapted != offer.NodeFile)
                read = Read(adapted);
            blockers = old?.Report(ValuesOf(read) ?? copied, read.Overlay?.Files ?? [], output) ?? [];
            if (old is null && OnlyChecks)
                output.WriteLine("No old files were compared. If this machine has some, name them with --keepalived and --haproxy.");
        }

        RevisionException.ThrowIfAny(read.Errors.Select(error => error with { Source = "the cluster's configuration" }));
        RevisionException.ThrowIfAny(JoinCheck.FindErrors(read.Settings!, _interfaces));
        var services = read.Settings!.Services;
        foreach (var warning in MissingDnsKeys.FindWarnings(services).Concat(RouteWarnings.FindMissingTables(services)))
            errors.WriteLine($"warning: {warning}");
        return (read.Settings!, old, blockers);

        ConfigResult Read(string localKeys) =>
            staged.Write(offer, WriteNodeFile(localKeys, Name, link, _interfaces), key, members, new HaConfigReader(_interfaces, host));
    }

    private static ConfigObject? ValuesOf(ConfigResult read) =>
        read is { Overlay: { } overlay, Own: { } own } ? ConfigOverlay.Merge(overlay.Written, own.Root) : null;

    // With this file, the node follows its cluster again even after it has lost its state folder. It then finds only a sole interface.
    internal static string WriteNodeFile(string localKeys, string givenName, string link, Interfaces interfaces)
    {
        var name = givenName.Length > 0 ? $"ha.node.name = {HoconText.Quote(givenName)}\n" : "";
        var isFound = DefaultInterface.Find(interfaces, nodes: [], vips: [])?.Interface == link;
        var choice = isFound ? "" : $"ha.node.interface = {HoconText.Quote(link)}\n";
        return $"""
            {ConfigDocument.JoinMark} Keep this line: it lets the cluster reach a node that has lost its state folder.
            # The settings of this machine. The cluster holds the sites and VIPs; change them with `haactors edit`.
            {localKeys}
            {name}{choice}ha.admin.apply.enabled = on

            """;
    }

    /// <summary>Returns false on a machine without systemd.</summary>
    private static async Task<bool> TryStartServiceAsync()
    {
        if (InstalledPrograms.Find("systemctl") is not { } systemctl)
            return false;
        var status = await Process.RunAsync(systemctl, ["enable", "--now", "haactors"]);
        if (status.ExitCode != 0 && Directory.Exists("/run/systemd/system"))
            throw new RevisionException("the service did not start; see journalctl -u haactors. No new token is needed to start it again.");
        return status.ExitCode == 0;
    }

    private async Task WaitUntilServingAsync(HostSettings settings, int members)
    {
        var node = new LocalNode(settings.Admin.Pbm.Socket);
        await node.WaitForMembersAsync(members);
        string? status = null;
        await LocalNode.WaitAsync(IsSettledAsync, SettleTimeout);
        output.WriteLine($"{settings.Services.Node.Name} has joined the cluster.");
        output.WriteLine(status ?? await node.QueryAsync("status", "show"));

        // A VIP may begin to move home right after a good result.
        async Task<bool> IsSettledAsync()
        {
            if (!await IsHealthyAsync())
                return false;
            var shown = await node.QueryAsync("status", "show");
            status = await IsHealthyAsync() ? shown : null;
            return status is not null;
        }

        async Task<bool> IsHealthyAsync() =>
            (await node.QueryAsync("status", "show", "-check", "yes")).StartsWith("OK", StringComparison.Ordinal);
    }
}
