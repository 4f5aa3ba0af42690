using Akka.Actor;

namespace HaActors.Actors.Common;

/// <summary>
/// The common supervision strategy. A failing child is restarted. Ten failures within a minute indicate a persistent cause, so the failure
/// escalates until the guardian restarts its whole tree.
/// </summary>
internal static class ChildSupervision
{
    private const int MaxRestarts = 10;

    private static readonly TimeSpan RestartWindow = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Restarts a failed child. A child that exceeds the restart limit is stopped, which makes the supervisor that watches it fail.
    /// </summary>
    public static SupervisorStrategy RestartWithLimit() =>
        new OneForOneStrategy(MaxRestarts, RestartWindow, _ => Directive.Restart);

    /// <summary>Call from the <see cref="Terminated"/> handler: a child that stops unexpectedly has exceeded the restart limit.</summary>
    public static void Escalate(Terminated ended) =>
        throw new ChildLostException(
            $"{ended.ActorRef.Path.Name} failed more than {MaxRestarts} times within {RestartWindow.TotalSeconds} s");

    /// <summary>Escapes a name for use in an actor path. Configured names can contain any character.</summary>
    public static string EscapeActorName(string name) => Uri.EscapeDataString(name);
}

/// <summary>Thrown by a supervisor to escalate after a child has exceeded the restart limit.</summary>
internal sealed class ChildLostException(string message) : Exception(message);
