using System.Diagnostics;
using System.Globalization;

namespace HaActors.Bench.Fuzz;

/// <summary><c>./ha bench fuzz</c>: fuzzes each parser in turn.</summary>
internal sealed class FuzzBench(FuzzTarget[] targets, long inputs, int seed)
{
    public static readonly FuzzTarget[] All = [.. NetworkParsers.All, .. TextParsers.All];

    /// <exception cref="BenchException">An option is wrong.</exception>
    public static FuzzBench Parse(string[] options)
    {
        var (names, inputs, seed) = (new List<string>(), 10_000_000L, 1);
        for (var i = 0; i < options.Length; i++)
        {
            if (options[i] is not ("--inputs" or "--seed"))
            {
                names.Add(options[i]);
                continue;
            }

            if (i + 1 == options.Length
                || !int.TryParse(options[i + 1], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                || number < 1)
            {
                throw new BenchException($"{options[i]} must be followed by a whole number, 1 or more");
            }

            (inputs, seed) = options[i] == "--inputs" ? (number, seed) : (inputs, number);
            i++;
        }

        if (names.Find(name => !All.Any(target => target.Name == name)) is { } unknown)
            throw new BenchException($"unknown parser {unknown}; available: {string.Join(", ", All.AsEnumerable())}");
        return new FuzzBench([.. All.Where(target => names.Count == 0 || names.Contains(target.Name))], inputs, seed);
    }

    /// <returns>0 if nothing was found.</returns>
    public int Run()
    {
        var found = 0;
        foreach (var target in targets)
        {
            var start = Stopwatch.GetTimestamp();
            var fuzzer = new Fuzzer(target, seed);
            var finding = fuzzer.Run(inputs);
            Console.WriteLine(
                $"{target.Name,-14} {fuzzer.Done,11:N0} inputs  {fuzzer.PathCount,7:N0} paths  "
                + $"{Stopwatch.GetElapsedTime(start).TotalSeconds,6:0} s  {finding ?? "nothing found"}");
            if (finding is null)
                continue;
            found++;
            var file = Path.GetFullPath($"fuzz-{target.Name}-{seed}");
            File.WriteAllBytes(file, fuzzer.Input);
            Console.WriteLine($"{"",-14} the input is in {file}");
        }

        return found == 0 ? 0 : 1;
    }
}
