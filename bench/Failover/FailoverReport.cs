using System.Globalization;
using System.Text;
using HaActors.Lab.Measure;

namespace HaActors.Bench.Failover;

/// <summary>Prints the table and CSV of the failover benchmark and checks the design targets in the docs.</summary>
internal static class FailoverReport
{
    public const string Default = "haactors, default";
    public const string Vrrp2 = "haactors, vrrp2";
    public const string Carp = "haactors, carp";
    public const string Fast = "haactors, 10 ms";
    public const string DefaultKeepalived = "keepalived, default";
    public const string FastKeepalived = "keepalived, 10 ms";

    public const string HostLoss = "host loss";

    /// <summary>Prepended to the name of a failure to form the name of its recovery.</summary>
    public const string RecoveryPrefix = "back after ";

    private static readonly string[] Losses = [HostLoss, "SIGKILL", "SIGTERM", "planned move", "drain"];

    private const double HostLossTarget = 60;       // in milliseconds, with each protocol's default timing
    private const double DeathTarget = 35;
    private const double AddressGoneTarget = 2000;  // ms after SIGKILL

    /// <returns>True if every target that the trials measured was met.</returns>
    /// <param name="unfinished">The errors that prevented trials from running.</param>
    public static bool Print(List<Trial> trials, int each, List<string> unfinished)
    {
        Console.WriteLine();
        Console.WriteLine($"{"",-24}{"",-20}{"ping, ms",16}{"connect, ms",18}{"stream, ms",18}{"lost or broken",26}");
        Console.WriteLine(
            $"{"loss",-24}{"contender",-20}{"worst",9}{"median",7}{"worst",11}{"median",7}{"worst",11}{"median",7}{"pings",10}"
            + $"{"connects",9}{"streams",8}");
        foreach (var series in trials.GroupBy(trial => (trial.Loss, trial.Contender)).OrderBy(series => SortKey(series.Key.Loss)))
        {
            Console.WriteLine(
                $"{series.Key.Loss,-24}{series.Key.Contender,-20}{FormatWorstAndMedian(series, trial => trial.Ping),16}"
                + $"{FormatWorstAndMedian(series, trial => trial.Connect),18}{FormatWorstAndMedian(series, trial => trial.Stream),18}"
                + $"{series.Sum(trial => trial.Ping.Lost),10}{series.Sum(trial => trial.Connect.Lost),9}"
                + $"{series.Sum(trial => trial.Stream.Lost),8}");
        }

        var file = Path.Combine("artifacts", "bench", "failover.csv");
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, FormatCsv(trials));
        Console.WriteLine(
            $"{each} trials of each loss, each followed by a return; "
            + $"an outage that had not ended with its trial counts as the whole trial; every trial is in {file}");

        // After a process is killed, its machine still replies to pings until the crash guard removes the VIP, but serves no clients. Pings
        // therefore miss this outage, so report the takeover time too.
        foreach (var deaths in trials.Where(trial => trial.Loss == "SIGKILL").GroupBy(trial => trial.Contender))
        {
            double[] taken = [.. deaths.Select(trial => (trial.TakenOverAfter ?? trial.Length).TotalMilliseconds).Order()];
            Console.WriteLine(
                $"SIGKILL, {deaths.Key}: another machine had the address after {FormatMilliseconds(taken[^1])} at worst, "
                + $"median {FormatMilliseconds(taken[taken.Length / 2])}");
        }

        Console.WriteLine();
        List<(string Claim, bool? Held)> targets = [.. Targets(trials)];
        foreach ((var claim, _) in targets.Where(target => target.Held is true))
            Console.WriteLine($"met     {claim}");

        List<string> missed = [.. unfinished, .. targets.Where(target => target.Held is false).Select(target => target.Claim)];
        Console.WriteLine($"{missed.Count} missed{(missed.Count == 0 ? "" : ":")}");
        missed.ForEach(claim => Console.WriteLine($"MISSED  {claim}"));
        var unmeasured = targets.Count(target => target.Held is null);
        if (unmeasured > 0)
            Console.WriteLine($"{unmeasured} of {targets.Count} targets not measured");
        return missed.Count == 0;
    }

    private static IEnumerable<(string Claim, bool? Held)> Targets(List<Trial> trials)
    {
        double? ours;
        foreach (var contender in new[] { Default, Vrrp2, Carp })
        {
            ours = FindWorst(trials, HostLoss, contender, trial => trial.OutageMilliseconds(trial.Ping));
            yield return ($"host loss, {contender}: longest client gap {FormatMilliseconds(ours)}, target {HostLossTarget:0} ms",
                IsWithinLimit(ours, HostLossTarget));
            ours = FindWorst(trials, "SIGKILL", contender, trial => trial.OutageMilliseconds(trial.Ping));
            yield return ($"SIGKILL, {contender}: longest client gap {FormatMilliseconds(ours)}, target {DeathTarget:0} ms",
                IsWithinLimit(ours, DeathTarget));
        }

        var theirs = FindWorst(trials, HostLoss, FastKeepalived, trial => trial.OutageMilliseconds(trial.Ping));
        ours = FindWorst(trials, HostLoss, Fast, trial => trial.OutageMilliseconds(trial.Ping));
        yield return ($"host loss, 10 ms adverts: {FormatMilliseconds(ours)}, target keepalived's own {FormatMilliseconds(theirs)}",
            IsWithinLimit(ours, theirs));
        ours = FindWorst(trials, "SIGKILL", Fast, trial => trial.OutageMilliseconds(trial.Ping));
        yield return ($"SIGKILL, 10 ms adverts: {FormatMilliseconds(ours)}, target keepalived's host loss {FormatMilliseconds(theirs)}",
            IsWithinLimit(ours, theirs));
        foreach (var contender in new[] { Default, Fast })
        {
            var gone = FindWorst(trials, "SIGKILL", contender, trial => trial.RemovedAfter?.TotalMilliseconds ?? double.PositiveInfinity);
            yield return ($"SIGKILL, {contender}: its address gone from its interface after {FormatMilliseconds(gone)}, "
                + $"target {AddressGoneTarget:0} ms", IsWithinLimit(gone, AddressGoneTarget));
            foreach (var loss in Losses.Skip(2).Concat(Losses.Select(loss => RecoveryPrefix + loss)))
            {
                List<Trial> moves = [.. trials.Where(trial => trial.Loss == loss && trial.Contender == contender)];
                if (moves.Count == 0
                    && contender == Fast
                    && (loss.EndsWith("move", StringComparison.Ordinal) || loss.EndsWith("drain", StringComparison.Ordinal)))
                {
                    continue;
                }

                (var pings, var connects, var streams) =
                    (moves.Sum(trial => trial.Ping.Lost), moves.Sum(trial => trial.Connect.Lost), moves.Sum(trial => trial.Stream.Lost));
                yield return ($"{loss}, {contender}: {pings} of {moves.Sum(trial => trial.Ping.Sent)} pings lost, {connects} of "
                    + $"{moves.Sum(trial => trial.Connect.Sent)} connects, {streams} of {moves.Count} streams broken, target 0",
                    moves.Count == 0 ? null : pings + connects + streams == 0);
            }
        }
    }

    private static bool? IsWithinLimit(double? value, double? limit) => value is null || limit is null ? null : value <= limit;

    private static double? FindWorst(List<Trial> trials, string loss, string contender, Func<Trial, double> value) =>
        trials.Where(trial => trial.Loss == loss && trial.Contender == contender).Select(value).Cast<double?>().Max();

    private static string FormatMilliseconds(double? milliseconds) =>
        milliseconds is { } value ? string.Create(CultureInfo.InvariantCulture, $"{value:0} ms") : "(not measured)";

    private static string FormatWorstAndMedian(IEnumerable<Trial> series, Func<Trial, Gap> gap)
    {
        double[] outages = [.. series.Select(trial => trial.OutageMilliseconds(gap(trial))).Order()];
        return string.Create(CultureInfo.InvariantCulture, $"{outages[^1]:0}{outages[outages.Length / 2],7:0}");
    }

    private static int SortKey(string loss) =>
        loss.StartsWith(RecoveryPrefix, StringComparison.Ordinal)
            ? Losses.Length + SortKey(loss[RecoveryPrefix.Length..])
            : Array.IndexOf(Losses, loss);

    private static string FormatCsv(List<Trial> trials)
    {
        var csv = new StringBuilder(
            "loss,contender,trial,trial_ms,ping_ms,pings,pings_lost,connect_ms,connects,connects_lost,not_accepted,stream_ms,requests,"
            + "streams_broken,address_gone_ms\n");
        foreach (var trial in trials)
        {
            csv.Append(
                CultureInfo.InvariantCulture, $"{trial.Loss},\"{trial.Contender}\",{trial.Number},{trial.Length.TotalMilliseconds:0},")
                .Append(
                    CultureInfo.InvariantCulture,
                    $"{trial.OutageMilliseconds(trial.Ping):0.0},{trial.Ping.Sent},{trial.Ping.Lost},"
                    + $"{trial.OutageMilliseconds(trial.Connect):0.0},{trial.Connect.Sent},{trial.Connect.Lost},{trial.Accept.Lost},")
                .Append(
                    CultureInfo.InvariantCulture,
                    $"{trial.OutageMilliseconds(trial.Stream):0.0},{trial.Stream.Sent},{trial.Stream.Lost},"
                    + $"{trial.RemovedAfter?.TotalMilliseconds:0}\n");
        }

        return csv.ToString();
    }
}
