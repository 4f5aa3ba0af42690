using System.Globalization;

namespace HaActors.Bench.Health;

/// <summary>The options of the health benchmark.</summary>
/// <param name="Servers">The number of servers, each checked once per second, 1-60000.</param>
/// <param name="Rounds">Runs per contender, 1-100.</param>
/// <param name="Seconds">The length of one run, 2-600. The warm-up is equally long, but at least ten seconds.</param>
internal sealed record HealthBenchOptions(int Servers = 10_000, int Rounds = 2, int Seconds = 20)
{
    private const int MinWarmUpSeconds = 10;

    public TimeSpan WarmUp => TimeSpan.FromSeconds(Math.Max(Seconds, MinWarmUpSeconds));

    public TimeSpan Measured => TimeSpan.FromSeconds(Seconds);

    public static HealthBenchOptions Parse(string[] options)
    {
        var parsed = new HealthBenchOptions();
        for (var i = 0; i < options.Length; i += 2)
        {
            var value = i + 1 < options.Length ? options[i + 1] : "";
            parsed = options[i] switch
            {
                "--servers" => parsed with { Servers = ParseNumber(options[i], value, 1, 60_000) },
                "--rounds" => parsed with { Rounds = ParseNumber(options[i], value, 1, 100) },
                "--seconds" => parsed with { Seconds = ParseNumber(options[i], value, 2, 600) },
                _ => throw new BenchException($"health: unknown option {options[i]}"),
            };
        }

        return parsed;
    }

    private static int ParseNumber(string option, string value, int min, int max) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw new BenchException($"health: {option} = {value}: must be {min}-{max}");
}
