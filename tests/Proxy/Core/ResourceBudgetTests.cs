using HaActors.Proxy.Core;

namespace HaActors.Proxy.Tests.Core;

public sealed class ResourceBudgetTests
{
    [Theory]
    [InlineData(1024, 2, 4)]
    [InlineData(20_000, 2, 20)]
    [InlineData(1_048_576, 64, 6400)]
    public void Session_limit_leaves_a_tenth_of_the_file_descriptors_plus_200_unused(int maxDescriptors, int loops, int listeners)
    {
        var shares = new ResourceBudget(maxDescriptors, loops);
        var taken = (2 * shares.MaxSessions(listeners)) + listeners + (loops * ((2 * shares.Pipes) + shares.IdleConnections));

        Assert.InRange(maxDescriptors - taken, (maxDescriptors / 10) + 200, (maxDescriptors / 10) + 201);
        Assert.InRange(shares.MaxSessions(listeners), maxDescriptors / 4, maxDescriptors / 2);
    }

    [Fact]
    public void Process_with_too_few_descriptors_serves_one_client_at_a_time() =>
        Assert.Equal(1, new ResourceBudget(256, 2).MaxSessions(4));
}
