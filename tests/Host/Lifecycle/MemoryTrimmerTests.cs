using HaActors.Host.Lifecycle;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class MemoryTrimmerTests
{
    [Theory]
    [InlineData(new[] { 30, 20, 20, 24, 20 }, "collect 0, trim 1")]
    [InlineData(new[] { 30, 20, 23, 26, 20 }, "collect 0, trim 1, collect 3, trim 4")]
    [InlineData(new[] { 90, 90, 20, 30, 20 }, "collect 0, trim 1, collect 3, trim 4")]
    public void Heap_is_collected_and_then_trimmed_only_after_it_has_grown(int[] megabytes, string expected)
    {
        var round = 0;
        List<string> calls = [];
        var trimmer = new MemoryTrimmer(() => megabytes[round] << 20, () => Record("collect"), () => Record("trim"));

        for (; round < megabytes.Length; round++)
            trimmer.Check();

        Assert.Equal(expected, string.Join(", ", calls));

        void Record(string call) => calls.Add($"{call} {round}");
    }
}
