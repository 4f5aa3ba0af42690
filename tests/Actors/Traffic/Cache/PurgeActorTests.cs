using System.Text;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Actors.Traffic.Cache;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Tests.Traffic.Cache;

public sealed class PurgeActorTests : ActorTest
{
    private static readonly CachePurge News = new() { Host = "a.example", Target = "/news", IsPrefix = true };

    /// <summary>A node of a release without a cache is such a peer.</summary>
    [Fact]
    public void Purge_is_applied_locally_and_names_the_peer_that_does_not_acknowledge_it()
    {
        DataPlane.PurgedResponses = 3;
        var actor = StartActor();
        actor.Tell(CreateSnapshot(2, Plan.None));

        actor.Tell(new CacheMessages.Purge([News]));

        Assert.Equal(
            new AdminMessages.ChangeResult(true, "Purged. h1 had 3 matching responses.") { Unreached = ["h2"] },
            Expect<AdminMessages.ChangeResult>());
        Assert.Equal([News], DataPlane.Purges);
    }

    [Fact]
    public void Purge_of_a_peer_is_applied_before_it_is_acknowledged_and_not_again_after_a_restart_of_the_actor()
    {
        var page = new ReplicationMessages.Page(1, 5, Encoding.UTF8.GetBytes("""
            {"origin":"a","number":1,"purge":{"backend":"","host":"a.example","target":"/news","isPrefix":true}}
            {"origin":"a","number":2,"purge":{"host":null}}
            {"origin":"a","number":0,"purge":null}
            """));

        foreach (var actor in new[] { StartActor(), StartActor() })
        {
            actor.Tell(page);
            Expect<ReplicationMessages.Ack>();
            Assert.Equal([News], DataPlane.Purges);
        }
    }

    private IActorRef StartActor() => Start(PurgeActor.Props(Replication, Services.Purges, DataPlane));
}
