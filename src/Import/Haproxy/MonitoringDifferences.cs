using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>Reports where the logs and statistics of a node differ from HAProxy's in ways that can break alerts.</summary>
internal static class MonitoringDifferences
{
    public static void Report(HaproxySection section, Statement[] global, ImportWarnings warnings)
    {
        var logs = global.Concat(section.Lines).Where(line => line.Keyword == "log" && line[1] != "global").ToArray();
        if (logs is [var first, ..])
        {
            warnings.AddDifference(first, "the log target gets only access logs. Events such as a server going down have other texts "
                + "and levels, and go to the node's own log (the journal under systemd). Move alerts to notify-down or the metrics.");
            warnings.AddDifference(first, "log lines carry the node's name over UDP, and no syslog prefix on stdout. %t, %Tq and %Tt "
                + "exclude the time before a request starts. HTTP connections without a request, and checks that change no state, are "
                + "not logged. Without a log format, lines are those of httplog or tcplog, not \"Connect from\".", WarningGrade.Cosmetic);
        }

        if (logs.FirstOrDefault(line => !line.IsConsumed(1)) is { } other)
            warnings.AddDifference(other, "all frontends use the first log target and facility in the file. Check log.sessions.");
        if (section is { IsFrontend: true, IsBackend: true, IsHttp: false, HasServers: false })
            warnings.AddDifference(section.Head, "a listen without servers may use the backend nobody, which is always DOWN.");
        if (section.FindLast("server-template") is { } template)
        {
            warnings.AddDifference(template, "template servers are numbered from 1. Those without an address are DOWN, not MAINT. "
                + "A new address gets traffic after one immediate check. Check alerts and scripts.");
        }
    }
}
