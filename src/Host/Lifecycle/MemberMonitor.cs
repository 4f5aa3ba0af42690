using HaActors.Actors;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Rollout;
using HaActors.Host.State;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>Keeps the <see cref="MemberRoster"/> in step with the cluster and configuration, and gives its nodes to the actors.</summary>
internal sealed partial class MemberMonitor
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    // A copy stops at once, so its end cannot be observed.
    private static readonly TimeSpan CopyProblemLifetime = TimeSpan.FromMinutes(10);

    private readonly Reloader _reloader;
    private readonly IRolloutNetwork _network;
    private readonly NodeServices _services;
    private ConfigResult? _examined;
    private object?[] _observed = [];
    private MemberList? _observedList;
    private bool _hasSharedName;

    /// <summary>Create it before the actors.</summary>
    public MemberMonitor(Reloader reloader, IRolloutNetwork network, NodeServices services)
    {
        _reloader = reloader;
        _network = network;
        _services = services;
        services.Memory.Roster = Roster.Named;
        services.Intent.MayReturn = Roster.MayReturn;
        Roster.ListRemovals = () => Removal.List(services.Intent.Current, ListRunning());
        Roster.ListRunning = ListRunning;
        Roster.CopyRefused += ReportCopy;
    }

    private MemberRoster Roster => _reloader.Members;

    public async Task PollAsync()
    {
        await ObserveConfigurationAsync();
        ObserveCluster();
        if (Roster.AwaitsNameConfirmation)
            ObserveName();
    }

    // Of two machines with one name, the second must not store it while the first restarts.
    private void ObserveName()
    {
        var name = _reloader.Current.Services.Node.Name;
        _hasSharedName |= _services.Problems.Current.Any(problem => problem.Kind == ProblemKind.DuplicateNode && problem.Subject == name);
        if (!_hasSharedName)
            Roster.ConfirmName(ListRunning());
    }

    private KnownMember[] ListRunning() => [.. _network.Members.Select(member => new KnownMember(member.Name, member.Endpoint))];

    private void ReportCopy(string endpoint)
    {
        var text = $"the machine at {endpoint} is a copy of node {_reloader.Current.Services.Node.Name} and was kept out of the cluster. "
            + "Disable its service, or make it a node of its own with haactors invite and join.";
        if (!_services.Problems.Current.Any(problem => problem.Kind == ProblemKind.DuplicateNode && problem.Subject == endpoint))
            LogCopy(_services.Logs.CreateLogger("cluster"), text);
        _services.Problems.Raise(ProblemKind.DuplicateNode, endpoint, text, lifetime: CopyProblemLifetime);
    }

    private void ObserveCluster()
    {
        var intent = _services.Intent.Current;
        object?[] inputs = [intent, _services.Memory.Absent, _network.Members, _examined];
        if (inputs.SequenceEqual(_observed, ReferenceEqualityComparer.Instance) && _observedList?.IsSameAs(Roster.Current) == true)
            return;

        (_observed, _observedList) = (inputs, Roster.Current);
        var marks = intent.Forgotten;
        // A mark without a name is that of a seed. Another machine may have taken the address of a forgotten node.
        var forgotten = marks.Where(mark => mark.Node == mark.Address || Roster.NameOf(mark.Address) is null).Select(mark => mark.Address)
            .Concat(Roster.Current.Members.IntersectBy(marks.Select(mark => mark.Node), each => each.Name).Select(each => each.Endpoint));
        var failed = _services.Memory.Absent.With(marks).Lost.Select(lost => new KnownMember(lost.Node, lost.Address));
        Roster.Observe(ListRunning(), failed, forgotten);
        Roster.Observe(intent);
        _services.Memory.Roster = Roster.Named;
    }

    private async Task ObserveConfigurationAsync()
    {
        var loaded = _reloader.Loaded;
        if (ReferenceEquals(loaded, _examined) || !IsCommitted(loaded))
            return;

        // A node that turns config apply on while it runs was never introduced to its peers.
        var needsIntroduction = _examined is { Settings.Admin.Apply: null } && loaded.Settings?.Admin.Apply is not null;
        _examined = loaded;
        Roster.Enroll(loaded);
        if (_reloader.Loader.FindUnusedRevision(loaded) is { } text)
            _services.Problems.Raise(ProblemKind.RevisionIgnored, "", text);
        else
            _services.Problems.Clear(ProblemKind.RevisionIgnored, "");
        if (needsIntroduction)
            await Task.WhenAll(_network.Members.Select(member => _network.IntroduceAsync(Roster, member)));
    }

    private bool IsCommitted(ConfigResult loaded) =>
        loaded.Overlay is not { } overlay || overlay.Id == _reloader.Loader.StoreOf(_reloader.Current.Cluster.Name)?.History.Head.Bundle;

    [LoggerMessage(LogLevel.Warning, "{Warning}")]
    private static partial void LogCopy(ILogger logger, string warning);
}
