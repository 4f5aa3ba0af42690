namespace HaActors.Host.Tests.SharedFiles.Sequences;

/// <summary>
/// The promises for shared files, on generated sequences. <c>HA_FILE_SEEDS</c> sets the number of runs, and <c>HA_TEST_SEED</c> the first
/// seed. Any four consecutive seeds cover each use of the file.
/// </summary>
[Trait("Tier", "Full")]
public sealed class FileSequenceTests(ITestOutputHelper output)
{
    public static TheoryData<int> Seeds =>
        Read("HA_FILE_SEEDS") is { } count ? [.. Enumerable.Range(Read("HA_TEST_SEED") ?? 0, count)] : [0, 1, 2, 3];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Entries_in_effect_are_those_of_one_written_file_and_none_returns_unasked(int seed)
    {
        using var sequence = new FileSequence(seed, output.WriteLine);

        await sequence.RunAsync();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Tool_that_salts_the_passwords_on_each_node_meets_no_conflict(int seed)
    {
        using var tool = new SaltingTool(seed, startsFromCopies: seed % 2 == 0, output.WriteLine);
        await tool.RunAsync();
    }

    private static int? Read(string variable) => int.TryParse(Environment.GetEnvironmentVariable(variable), out var value) ? value : null;
}
