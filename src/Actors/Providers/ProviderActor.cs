using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Providers;

namespace HaActors.Actors.Providers;

/// <summary>
/// Configures <see cref="ProviderRoutes"/> and logs its results. Triggers a check of a VIP's route when a peer has claimed the route, has
/// failed or has returned. One per node, created by the guardian. Route reconciliation runs outside this actor and continues when the actor
/// stops.
/// </summary>
internal sealed class ProviderActor : ReceiveActor
{
    // Several report intervals.
    private static readonly TimeSpan YieldTime = TimeSpan.FromSeconds(5);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IActorRef _self = Context.Self;
    private readonly Dictionary<string, string> _peerStates = [];       // by VIP
    private readonly RivalOwners _rivals = new();
    private readonly ProviderRoutes _routes;
    private NodeConfiguration _settings;
    private ImmutableArray<RouteStatus> _logged;

    public ProviderActor(NodeConfiguration settings, ProviderRoutes routes)
    {
        (_settings, _routes, _logged) = (settings, routes, routes.Current);

        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<SettingsChanged>(OnSettingsChanged);
        Receive<RoutesChanged>(_ => LogChanges());
    }

    public static Props Props(NodeConfiguration settings, ProviderRoutes routes) =>
        Akka.Actor.Props.Create(() => new ProviderActor(settings, routes));

    protected override void PreStart()
    {
        _routes.Changed += OnRoutesChanged;
        _routes.Configure(_settings.Node.Name, _settings.Vips);
    }

    protected override void PostStop() => _routes.Changed -= OnRoutesChanged;

    private void OnRoutesChanged() => _self.Tell(new RoutesChanged());

    private void OnSettingsChanged(SettingsChanged changed)
    {
        _settings = changed.Next;
        _routes.Configure(_settings.Node.Name, _settings.Vips);
        foreach (var vip in changed.Vips.Names)
        {
            _peerStates.Remove(vip);
            _rivals.Forget(vip);
        }
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        if (_routes.Current.IsEmpty || !snapshot.View.SelfIsUp || !snapshot.IsSettled())
            return;

        var peers = snapshot.View.Nodes.Values.Where(node => node.Name != _settings.Node.Name && snapshot.HasCurrentReport(node.Name));
        foreach (var vip in _routes.Current.Select(route => route.Vip))
        {
            var isContested = Owns(_settings.Node.Name) && peers.Any(peer => Owns(peer.Name));
            var state = string.Join(' ', peers.Select(peer => (peer.Incarnation, snapshot.RouteOf(vip, peer.Name)?.Claims)));
            var hasChanged = _peerStates.GetValueOrDefault(vip) != state;
            _peerStates[vip] = state;
            if (isContested)
            {
                if (_rivals.ShouldYield(snapshot, _settings.Node.Name, vip))
                    _routes.Yield(vip, YieldTime);
                if (hasChanged)
                    _routes.OnContested(vip);
            }
            else if (_rivals.Forget(vip) || hasChanged)
            {
                _routes.RecheckRoutes(vip);
            }

            bool Owns(string node) => snapshot.Reports.GetValueOrDefault(node)?.Owned.Any(owned => owned.Vip == vip) == true;
        }
    }

    private void LogChanges()
    {
        var current = _routes.Current;
        foreach (var route in current.Except(_logged))
        {
            var before = _logged.FirstOrDefault(known => known.Vip == route.Vip);
            if (route.Error.Length > 0 && route.Error != before?.Error)
            {
                _log.Warning("{0}: provider {1}: {2}", route.Vip, route.Provider, route.Error);
                Context.Parent.Tell(new EventMessages.WarningRaised(route.Vip, $"provider {route.Provider}: {route.Error}"));
            }

            if (route.IsRouted && before?.IsRouted != true)
                _log.Info("{0}: provider {1} routes the VIP to this node", route.Vip, route.Provider);
            else if (before is not null && route.Detail != before.Detail)
                _log.Info("{0}: provider {1}: {2}", route.Vip, route.Provider, route.Detail);
        }

        _logged = current;
    }

    private sealed record RoutesChanged : INodeMessage;
}
