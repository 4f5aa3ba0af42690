namespace HaActors.Tests.Shared;

/// <summary>The seeds of a generated test. HA_TEST_SEED sets the first one.</summary>
internal static class TestSeeds
{
    /// <param name="variable">The environment variable that overrides the count.</param>
    public static IEnumerable<int> List(string variable, int count) => Enumerable.Range(Read("HA_TEST_SEED") ?? 0, Read(variable) ?? count);

    private static int? Read(string variable) => int.TryParse(Environment.GetEnvironmentVariable(variable), out var value) ? value : null;
}
