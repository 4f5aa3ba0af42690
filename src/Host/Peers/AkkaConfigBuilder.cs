using System.Globalization;
using Akka.Remote;
using HaActors.Actors.Cluster;
using HaActors.Actors.Commands;
using HaActors.Config;
using HaActors.Config.Syntax;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Peers;

/// <summary>Generates the actor system's HOCON configuration from the host settings.</summary>
internal static class AkkaConfigBuilder
{
    /// <summary>Builds the base configuration. The operator's akka block (<see cref="HostSettings.Akka"/>) overrides it.</summary>
    public static string Build(HostSettings settings)
    {
        var node = settings.Services.Node;
        var cluster = settings.Cluster;
        var petabridge = settings.Admin.Petabridge?.Endpoint;
        return $$"""
            akka {
              loglevel = {{ToAkkaLogLevel(settings.LogLevel)}}
              stdout-loglevel = OFF
              loggers = ["HaActors.Host.Logging.AkkaLogger, haactors"]
              log-dead-letters = off
              log-dead-letters-during-shutdown = off
              scheduler.implementation = "HaActors.Host.Peers.TicklessScheduler, haactors"
              actor {
                provider = cluster
                serializers { ha = "HaActors.Actors.Serialization.ClusterMessageSerializer, HaActors.Actors" }
                serialization-bindings { "HaActors.Actors.Model.IClusterMessage, HaActors.Actors" = ha }
              }
              remote {
                # A node whose cable is plugged in again is reached within a second.
                retry-gate-closed-for = 1s
                # Each connection checks for pending acknowledgements twice in this time. The sender retransmits after 2 s.
                system-message-ack-piggyback-timeout = 1s
                # A removed node waits twice this long for its unreachable peers, and runs no health checks until it has restarted.
                flush-wait-on-shutdown = 500ms
                dot-netty.tcp {
                  transport-class = "HaActors.Host.Peers.PeerTransport, haactors"
                  hostname = {{HoconText.Quote(node.Address.ToString())}}
                  port = {{cluster.Port}}
                }
              }
              cluster {
                # The host decides whom to join (JoinPolicy). A new process at the address of a dead one waits until that is removed.
                seed-nodes = []
                retry-unsuccessful-join-after = 200ms
                # A join or a leave needs several rounds of both.
                gossip-interval = 250ms
                leader-actions-interval = 250ms
                unreachable-nodes-reaper-interval = 500ms
                roles = [{{HoconText.Quote(Membership.RolePrefix + node.Name)}}, {{Membership.IntentRole}}]
                app-version = {{HoconText.Quote(Membership.ProtocolVersion)}}
                {{IntentActor.ReplicatorSettings}}
                log-info = off
                # A fixed deadline: Akka's default detector adds a margin that grows by seconds with the uneven heartbeats after a start.
                failure-detector {
                  implementation-class = {{HoconText.Quote(typeof(DeadlineFailureDetector).AssemblyQualifiedName!)}}
                  heartbeat-interval = {{FormatMilliseconds(cluster.HeartbeatInterval)}}
                  acceptable-heartbeat-pause = {{FormatMilliseconds(cluster.AcceptablePause)}}
                }
                downing-provider-class = "HaActors.Actors.Cluster.Downing, HaActors.Actors"
                split-brain-resolver {
                  active-strategy = keep-majority
                  stable-after = {{FormatMilliseconds(cluster.DownAfter)}}
                }
                run-coordinated-shutdown-when-down = on
              }
              coordinated-shutdown {
                run-by-clr-shutdown-hook = off
                exit-clr = off
                terminate-actor-system = on
              }
            }
            petabridge.cmd {
              host = {{HoconText.Quote($"{petabridge?.Address}")}}
              port = {{petabridge?.Port ?? 0}}
              log-palettes-on-startup = off
            }
            """;
    }

    // An actor's Akka log level is fixed when the actor starts. Akka therefore always emits at least INFO and the process log does the
    // filtering, so that a reload can make the log more verbose.
    private static string ToAkkaLogLevel(LogLevel level) => level == LogLevel.Debug ? "DEBUG" : "INFO";

    private static string FormatMilliseconds(TimeSpan duration) =>
        string.Create(CultureInfo.InvariantCulture, $"{(long)duration.TotalMilliseconds}ms");
}
