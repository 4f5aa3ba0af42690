using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>
/// Polls a server's agent and reports changes of the requested state to its parent. Created by the health supervisor, one per server with
/// an agent. If the agent is unreachable, the server's state stays unchanged and the failure is logged once.
/// </summary>
internal sealed class AgentActor : ReceiveActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly string _backend;
    private readonly ServerSettings _server;
    private readonly AgentSettings _agent;
    private readonly HealthServices _services;
    private readonly CheckStart _start;
    private IScheduledCheck? _running;
    private bool _isFailing;

    public AgentActor(string backend, ServerSettings server, HealthServices services, CheckStart start)
    {
        (_backend, _server, _services, _start) = (backend, server, services, start);
        _agent = server.Health.Agent ?? throw new ArgumentException($"{backend}/{server.Name} has no agent", nameof(server));

        Receive<AgentReport>(message => OnReport(message.Report));
    }

    /// <param name="start">When polling starts.</param>
    public static Props Props(string backend, ServerSettings server, HealthServices services, CheckStart start) =>
        Akka.Actor.Props.Create(() => new AgentActor(backend, server, services, start));

    protected override void PreStart()
    {
        var inter = _agent.Inter;
        var check = new CheckSettings(new TcpProbeSettings(), inter, inter, inter, inter, 1, 1);
        var self = Self;
        _running = _services.Checks.Start(
            check, _services.Probes.CreateAgent(check, _agent, _server), _start, report => self.Tell(new AgentReport(report)));
    }

    protected override void PostStop() => _running?.Dispose();

    private void OnReport(CheckReport report)
    {
        if (!report.Last.Ok)
        {
            if (!_isFailing)
                _log.Warning("{0}/{1}: agent check failed: {2}", _backend, _server.Name, DisplayText.Format(report.Last));

            _isFailing = true;
            return;
        }

        _isFailing = false;
        // The store may have a last reply from the actor that this one replaces.
        var before = _services.HealthStates.Agents.Get(_backend, _server) ?? AgentState.Initial;
        var state = before.ApplyReply(report.Last.Detail);
        if (state != before)
        {
            _log.Info("{0}/{1}: its agent reports {2}", _backend, _server.Name, report.Last.Detail);
            _services.HealthStates.Agents.Set(_backend, _server, state);
            Context.Parent.Tell(new HealthMessages.AgentStateChanged(_backend, _server.Name, state) { Address = _server.Address });
        }
    }

    private sealed record AgentReport(CheckReport Report) : INodeMessage;
}
