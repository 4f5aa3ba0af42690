using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Monitoring;
using HaActors.Net.Model;
using HaActors.Net.Proxy;
using HaActors.Net.Redundancy;
using HaActors.Net.Tracking;

namespace HaActors.Actors.Admin;

/// <summary>Answers the operators' questions from what the guardian feeds it. One per node, created by the guardian.</summary>
public sealed class AdminActor : ReceiveActor
{
    private readonly Dictionary<string, VipMessages.VipStateChanged> _vips = [];
    private readonly Dictionary<string, HealthMessages.BackendChanged> _backends = [];
    private readonly Dictionary<string, TrafficMessages.BackendTraffic> _traffic = [];
    private readonly Dictionary<string, TrackState> _tracks = [];
    private readonly Dictionary<string, ImmutableArray<SpreadMessages.SlotShare>> _slots = [];
    private readonly OwnerConflicts _conflicts = new();
    private readonly ConfigComparison _configs = new();
    private readonly LocalStatus _status;
    private readonly TimeProvider _time;
    private TrafficMessages.ClusterTraffic _everywhere = TrafficMessages.ClusterTraffic.None;
    private DataPlaneCounters _counters = new([], []);
    private ServiceSettings _settings;
    private ClusterPicture? _picture;
    private GapTimes _gaps = GapTimes.None;

    public AdminActor(ServiceSettings settings, LocalStatus status, TimeProvider time)
    {
        (_settings, _status, _time) = (settings, status, time);

        Receive<ClusterPicture>(OnPicture);
        Receive<StatusMessages.GetConfigKeys>(request => ReplyIfAny(ConfigComparison.Page(_settings.Fingerprint, request)));
        Receive<StatusMessages.ConfigKeys>(page => ReplyIfAny(_configs.Add(page)));
        Receive<ClusterMessages.Unreadable>(_ => { });
        Receive<VipMessages.VipStateChanged>(VipStateChanged);
        Receive<SpreadMessages.SlotsDealt>(dealt => _slots[dealt.Vip] = dealt.Shares);
        Receive<HealthMessages.BackendChanged>(changed => _backends[changed.Backend] = changed);
        Receive<TrafficMessages.BackendTraffic>(traffic => _traffic[traffic.Backend] = traffic);

        Receive<ReloadMessages.BackendsReplaced>(BackendsReplaced);
        Receive<TrackMessages.TrackChanged>(changed => _tracks[changed.State.Name] = changed.State);

        Receive<AdminMessages.GetTracks>(_ => Sender.Tell(TrackTables.Tracks(_settings, _tracks, time)));
        Receive<TrafficMessages.AllCountersRead>(read => _counters = read.Counters);
        Receive<AdminMessages.GetTrafficCsv>(_ => Sender.Tell(
            new AdminMessages.TrafficCsv(HaproxyLines.Of(_settings, _counters, _backends, time), _counters)
            {
                Servers = HaproxyServerDetails.Of(_settings, _backends),
            }));
        Receive<TrafficMessages.ClusterTraffic>(traffic => _everywhere = traffic);

        Receive<AdminMessages.GetVips>(_ => Sender.Tell(new AdminMessages.VipTable(Vips()) { Gaps = _gaps }));
        Receive<AdminMessages.GetNodes>(_ => Sender.Tell(ClusterTables.Nodes(_settings, _picture, time)));
        Receive<AdminMessages.GetServers>(_ => Sender.Tell(ClusterTables.Servers(_settings, _backends, _traffic, _everywhere)));
        Receive<AdminMessages.GetTraffic>(get => Sender.Tell(TrafficTables.Traffic(_settings, _everywhere, get.WithServers)));
        Receive<AdminMessages.GetHealth>(_ => Sender.Tell(ClusterTables.Health(_settings, _picture)));
        Receive<StatusMessages.GetProblems>(_ => Sender.Tell(new StatusMessages.ProblemTable(Problems())));
        Receive<AdminMessages.GetOverview>(_ => Sender.Tell(new AdminMessages.Overview(
            Vips(),
            ClusterTables.Nodes(_settings, _picture, time).Rows,
            ClusterTables.Servers(_settings, _backends, _traffic, _everywhere).Rows,
            ClusterTables.Health(_settings, _picture).Rows,
            TrafficTables.Traffic(_settings, _everywhere).Rows)
        {
            Problems = Problems(),
        }));
    }

    public static Props Props(ServiceSettings settings, LocalStatus status, TimeProvider time) =>
        Akka.Actor.Props.Create(() => new AdminActor(settings, status, time));

    private Observation Observe(ClusterPicture picture) => new(_settings, picture, _status.Wire.Current, _time);

    // Pictures come at least once a second, which also repeats a request whose reply was lost.
    private void OnPicture(ClusterPicture picture)
    {
        _picture = picture;
        _status.Membership.Update(picture.View.SelfIsUp);
        _conflicts.Update(picture, _time.GetTimestamp());
        foreach (var (node, request) in _configs.Update(Observe(picture)))
            Context.OnNode(picture.View.Nodes[node].Address).Tell(request);
    }

    private void ReplyIfAny(IClusterMessage? reply)
    {
        if (reply is not null)
            Sender.Tell(reply);
    }

    private ImmutableArray<AdminMessages.VipRow> Vips()
    {
        var rows = ClusterTables.Vips(_settings, _picture, _vips, _slots).Rows;
        return _picture is null ? rows : ObservedOwners.Complete(rows, Observe(_picture));
    }

    private ImmutableArray<StatusMessages.ProblemRow> Problems()
    {
        if (_picture is null)
            return [];

        var seen = Observe(_picture);
        return
        [
            .. _conflicts.Rows(seen),
            .. OwnerProblems.Rows(seen),
            .. NetworkProblems.Rows(seen, _status.Membership.TimeOutside),
            .. _configs.Rows(seen),
            .. ReportedProblems.Rows(_picture),
        ];
    }

    private void BackendsReplaced(ReloadMessages.BackendsReplaced replaced)
    {
        _settings = replaced.Next;
        foreach (var backend in replaced.Changed)
        {
            _backends.Remove(backend);
            _traffic.Remove(backend);
        }
    }

    private void VipStateChanged(VipMessages.VipStateChanged changed)
    {
        if (changed is { State: VipState.Master, GapMs: >= 0 } && _vips.TryGetValue(changed.Vip, out var before) && before.State != VipState.Master)
            _gaps = _gaps.With(changed.GapMs / 1000);
        _vips[changed.Vip] = changed;
    }
}
