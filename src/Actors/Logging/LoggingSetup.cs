using Akka.Actor;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Actors.Logging;

/// <summary>
/// Makes the process log available in an actor system. Actors use it directly for debug messages: Akka's logging adapter fixes its level
/// when the actor starts, so with the adapter a reload could not turn debug messages on.
/// </summary>
public sealed class LoggingSetup(ILoggerFactory logs) : Akka.Actor.Setup.Setup
{
    private readonly ILoggerFactory _logs = logs;

    public static ILoggerFactory GetLoggerFactory(ActorSystem system) =>
        system.Settings.Setup.Get<LoggingSetup>() is { HasValue: true } setup ? setup.Value._logs : NullLoggerFactory.Instance;
}
