using HaActors.Net.Traffic.Stats;
using Sample = HaActors.Host.Commands.Metrics.PrometheusText.Sample;

namespace HaActors.Host.Commands.Metrics;

/// <summary>Exports the CPU time and the memory of this node and of its workers.</summary>
internal static class ProcessMetrics
{
    /// <param name="workers">Null if no worker has reported.</param>
    public static void AddMetrics(PrometheusText text, ProcessUsage node, ProcessUsage? workers)
    {
        text.AddCounter("haactors_process_cpu_seconds_total", "User and system CPU time.", Each(usage => usage.CpuMilliseconds / 1000.0))
            .AddGauge("haactors_process_resident_memory_bytes", "Resident memory.", Each(usage => usage.ResidentBytes))
            .AddGauge("haactors_process_own_memory_bytes", "Resident memory without program files.", Each(usage => usage.OwnBytes));

        IEnumerable<Sample> Each(Func<ProcessUsage, double> value)
        {
            yield return new Sample(value(node), ("process", "node"));
            if (workers is not null)
                yield return new Sample(value(workers), ("process", "worker"));
        }
    }
}
