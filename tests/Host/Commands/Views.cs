using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Host.Tests.Commands;

/// <summary>Builds snapshots of what is served, as seen by h1.</summary>
internal static class Views
{
    public static ServerView Server(
        string name, string address, HealthState health = HealthState.Up, AdminState admin = AdminState.Ready, int weight = 100) =>
        new(name, address, health, ServerConditions.Of(health, admin, weight), DateTimeOffset.UnixEpoch);

    /// <summary>One backend, which is called app.</summary>
    public static StatusMessages.ServiceReport App(params ServerView[] servers) => Of(new BackendView("app", "app", [.. servers]));

    public static StatusMessages.ServiceReport Of(params BackendView[] backends) =>
        new([], []) { Node = "h1", Nodes = ["h1"], Backends = [.. backends] };

    public static List<StatusLine> Lines(
        AdminMessages.VipRow[] vips,
        AdminMessages.NodeRow[] nodes,
        StatusMessages.ServiceReport service,
        AdminMessages.TrafficRow[] traffic,
        StatusMessages.ProblemRow[] problems) => StatusLine.From(
        StatusReport.Evaluate(new(service) { Vips = vips, Nodes = nodes, Traffic = traffic, Problems = problems }).Findings);
}
