using System.Globalization;
using HaActors.Lab.Network;
using HaActors.Lab.Scenarios;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Bench.Soak;

/// <summary>
/// Compresses an hour of a busy site's aborted sessions (200 per second, or 720,000) into a few minutes. First connects three times as many
/// idle clients as a node has file descriptors; the node must keep its address.
/// </summary>
/// <param name="seconds">The duration, 1-86400.</param>
/// <param name="seed">Determines the random choices, but not thread scheduling.</param>
internal sealed class SoakBench(string programs, int seconds, int seed)
{
    private const int ClientsPerMode = 8;
    private const int Descriptors = 1024;
    private const int IdleClientCount = 3 * Descriptors;

    private static readonly TimeSpan IdleDuration = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxRecoveryTime = TimeSpan.FromSeconds(1);

    /// <param name="programs">Folder of haactors.</param>
    public static SoakBench Parse(string programs, string[] options)
    {
        (var seconds, var seed) = (300, Random.Shared.Next());
        for (var i = 0; i < options.Length; i += 2)
        {
            if (i + 1 >= options.Length || !int.TryParse(options[i + 1], NumberStyles.None, CultureInfo.InvariantCulture, out var number))
                throw new BenchException($"soak: {options[i]} needs a number");
            if (options[i] == "--seconds" && number is > 0 and <= 86_400)
                seconds = number;
            else if (options[i] == "--seed")
                seed = number;
            else
                throw new BenchException($"soak: unknown option {options[i]}, or the value {number} is outside the range 1-86400");
        }

        return new SoakBench(programs, seconds, seed);
    }

    public int Run() => Math.Max(RunDescriptorExhaustion(), RunAborts());

    /// <exception cref="LabException">The node exited or lost its address.</exception>
    private int RunDescriptorExhaustion()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            Console.WriteLine("crowd: skipped, because this test creates network namespaces and must run as root");
            return 0;
        }

        LabNetwork.Name = "habenchsoak";
        LabNetwork.Remove();
        try
        {
            LabNetwork.Create(DescriptorExhaustionTrial.Hosts);
            var waited = new DescriptorExhaustionTrial(programs, Descriptors).Run(IdleClientCount, IdleDuration);
            Console.WriteLine($"crowd: {IdleClientCount} idle clients at a node with {Descriptors} descriptors: its address stayed; the "
                + $"next client got a response {waited.TotalMilliseconds:0} ms after they disconnected");
            return waited <= MaxRecoveryTime ? 0 : 1;
        }
        finally
        {
            LabNetwork.Remove();
        }
    }

    private int RunAborts()
    {
        Console.WriteLine($"soak: {seconds} s, seed {seed}, {4 * ClientsPerMode} clients at once");
        var report = new TrafficSoak(seed, ClientsPerMode).Run(TimeSpan.FromSeconds(seconds));
        foreach (var each in report.Frontends)
        {
            var ends = Enum.GetValues<SessionOutcome>().Where(outcome => each.Outcomes[(int)outcome] > 0)
                .Select(outcome => $"{outcome} {each.Outcomes[(int)outcome]}");
            Console.WriteLine(
                $"{each.Frontend,-9} {each.Total,9} accepted, {each.Outcomes.Sum(),9} ended, {each.Sessions} open: "
                + $"{string.Join(", ", ends)}");
        }

        Console.WriteLine($"{report.Sessions} sessions, {report.Sessions / seconds} a second, {report.Faults.Length} faults");
        foreach (var fault in report.Faults)
            Console.WriteLine($"  {fault}");
        return report.Faults.IsEmpty ? 0 : 1;
    }
}
