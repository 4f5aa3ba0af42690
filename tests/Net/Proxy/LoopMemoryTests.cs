using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Proxy.Core;

namespace HaActors.Net.Tests.Proxy;

public sealed class LoopMemoryTests
{
    [Fact]
    public void Renting_a_splice_pipe_fails_while_the_maximum_number_is_in_use()
    {
        using var memory = new LoopMemory(new ResourceBudget(descriptors: 96, loops: 1), NodeSettings.MinBufferSize);
        Pipe?[] held = [.. Enumerable.Range(0, 3).Select(_ => memory.RentPipe())];
        Assert.DoesNotContain(null, held);

        Assert.Null(memory.RentPipe());

        memory.Return(held[0]!);
        Assert.Equal(2, memory.HeldPipes);
        held[0] = memory.RentPipe();
        Assert.NotNull(held[0]);
        foreach (var each in held)
            memory.Return(each!);
        Assert.Equal(0, memory.HeldPipes);
    }
}
