using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Core;
using HaActors.Proxy.Http2.FlowControl;

namespace HaActors.Proxy.Tests.Core;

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

    [Fact]
    public void Copy_of_a_returned_buffer_cannot_reach_the_next_renter()
    {
        using var memory = Create();
        var buffer = memory.RentBuffer();
        var copy = buffer;
        buffer.Return();
        var next = memory.RentBuffer();

        Assert.True(buffer.Span.IsEmpty);
        Assert.Throws<InvalidOperationException>(() => copy.Span.Length);
        Assert.Throws<InvalidOperationException>(() => copy.Return());
        Assert.Equal(1, memory.HeldBuffers);
        next.Return();
    }

    [Fact]
    public void Write_through_a_span_that_outlived_its_buffer_is_detected_in_tests()
    {
        using var memory = Create();
        var buffer = memory.RentBuffer();
        var span = buffer.Span;
        buffer.Return();
        span[7] = 1;

        Assert.Throws<InvalidOperationException>(() => memory.RentBuffer());
    }

    [Theory]
    [InlineData(1, 1024)]
    [InlineData(1025, 2048)]
    [InlineData(16384, 16384)]
    [InlineData(16385, 20480)]
    [InlineData(20481, 32768)]
    public void Smallest_fitting_buffer_is_rented_and_charged(int wanted, int size)
    {
        using var memory = Create();
        var buffer = memory.Rent(wanted);
        Assert.Equal((size, size), (buffer.Span.Length, memory.Charged));
        buffer.Return();
        Assert.Equal(0, memory.Charged);
    }

    [Fact]
    public void Pipes_large_buffers_and_window_growth_end_at_half_of_the_budget()
    {
        using var memory = Create();
        var windows = new WindowAllowance(1 << 20, memory.Budget);
        Assert.True(memory.CanRentBulkBuffer && windows.FairShare(0) > 0);

        memory.Charge(8 << 20);

        Assert.Null(memory.RentPipe());
        Assert.False(memory.CanRentBulkBuffer);
        Assert.Equal(0, windows.FairShare(held: 1000));
    }

    private static LoopMemory Create() => new(new ResourceBudget(1024, 1, 16 << 20), NodeSettings.MinBufferSize);
}
