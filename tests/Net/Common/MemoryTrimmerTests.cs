using HaActors.Net.Common;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Common;

public sealed class MemoryTrimmerTests
{
    private readonly ManualClock _clock = new();

    [Theory]
    [InlineData(new[] { 30, 20, 20, 24, 20 }, "collect 0, trim 1")]
    [InlineData(new[] { 30, 20, 23, 26, 20 }, "collect 0, trim 1, collect 3, trim 4")]
    [InlineData(new[] { 90, 90, 20, 30, 20 }, "collect 0, trim 1, collect 3, trim 4")]
    public void Heap_is_collected_and_then_trimmed_only_after_it_has_grown(int[] megabytes, string expected)
    {
        var round = 0;
        List<string> calls = [];
        using var trimmer = new MemoryTrimmer(_clock, () => megabytes[round] << 20, () => Record("collect"), () => Record("trim"));

        for (; round < megabytes.Length; round++)
            _clock.AdvanceSeconds(15);

        Assert.Equal(expected, string.Join(", ", calls));

        void Record(string call) => calls.Add($"{call} {round}");
    }

    [Fact]
    public void Constant_changes_do_not_postpone_the_collections_which_end_after_the_last_change()
    {
        var collections = 0;
        using var trimmer = new MemoryTrimmer(_clock, () => 0, () => collections++, () => { });

        for (var second = 0; second < 50; second++)
        {
            trimmer.OnChange();
            _clock.AdvanceSeconds(1);
        }

        Assert.Equal(3, collections);
        for (var interval = 0; interval < 40; interval++)
            _clock.AdvanceSeconds(15);
        Assert.Equal(5, collections);
    }
}
