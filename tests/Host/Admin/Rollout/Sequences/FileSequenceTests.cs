using Xunit.Abstractions;

namespace HaActors.Host.Tests.Admin.Rollout.Sequences;

/// <summary>
/// The promises for shared files, on generated sequences. <c>HA_FILE_SEEDS</c> sets the number of runs, and <c>HA_TEST_SEED</c> the first
/// seed. Any 16 consecutive seeds combine each use of the file with each tool. <see cref="FileRecordTests"/> runs further fixed seeds.
/// </summary>
[Trait("Tier", "Full")]
public sealed class FileSequenceTests(ITestOutputHelper output)
{
    public static TheoryData<int> Seeds =>
        Read("HA_FILE_SEEDS") is { } count ? [.. Enumerable.Range(Read("HA_TEST_SEED") ?? 0, count)] : [2];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Shared_files_keep_their_promises(int seed)
    {
        using var sequence = new FileSequence(seed, output.WriteLine);

        await sequence.RunAsync();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Published_files_are_exactly_those_of_the_deploying_node(int seed)
    {
        using var sequence = new PublishSequence(seed, output.WriteLine);

        await sequence.RunAsync();
    }

    private static int? Read(string variable) => int.TryParse(Environment.GetEnvironmentVariable(variable), out var value) ? value : null;
}
