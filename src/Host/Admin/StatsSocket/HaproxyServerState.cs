using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>Formats a line of <c>show servers state</c> from the server's statistics row.</summary>
internal static class HaproxyServerState
{
    // The check status names, in the order of HAProxy's numeric codes (include/haproxy/check-t.h), starting at code 5. The empty entry
    // stands for a code that is not a check result.
    private static readonly ImmutableArray<string> Codes =
    [
        "SOCKERR", "L4OK", "L4TOUT", "L4CON", "L6OK", "L6TOUT", "L6RSP", "L7TOUT", "L7RSP", "", "L7OK", "L7OKC", "L7STS", "PROCERR",
        "PROCTOUT", "PROCOK",
    ];

    private const int FirstCode = 5;

    public static string FormatLine(ImmutableArray<string> line, HaproxyServerDetails details)
    {
        var (host, port) = Split(line.GetValue("addr"));
        var isAddress = IPAddress.TryParse(host, out _);
        var (status, check) = (line.GetValue("status"), Codes.IndexOf(line.GetValue("check_status")));
        // 0 stopped, 2 running, 3 stopping.
        var operational = status switch { "DOWN" or "MAINT" => 0, "NOLB" => 3, _ => 2 };
        var isChecked = line.GetValue("chkfail").Length > 0;
        // 0 unknown, 2 failed, 3 passed, 4 conditionally passed.
        var result = line.GetValue("check_status") switch
        {
            "" or "INI" or "SOCKERR" => 0,
            "L7OKC" => 4,
            var code when code.EndsWith("OK", StringComparison.Ordinal) => 3,
            _ => 2,
        };
        object[] values =
        [
            line.GetValue("iid"), line.GetValue("pxname"), line.GetValue("sid"), line.GetValue("svname"),
            isAddress ? host : "-", operational, details.AdminFlags,
            line.GetValue("uweight"), details.InitialWeight, ZeroIfEmpty(line.GetValue("lastchg")),
            check < 0 ? 0 : check + FirstCode, result, ZeroIfEmpty(line.GetValue("check_health")),
            // srv_check_state: 6 means that the check is configured and enabled.
            isChecked ? 6 : 0, 0, 0, 0, isAddress ? "-" : host, port, "-", 0, 0, "-", "-", 0,
        ];
        return $"{string.Join(' ', values)}\n";
    }

    /// <summary>Splits an address into host and port, and removes the brackets from an IPv6 host.</summary>
    public static (string Host, string Port) Split(string address) =>
        address.LastIndexOf(':') is var colon and >= 0 ? (address[..colon].Trim('[', ']'), address[(colon + 1)..]) : (address, "0");

    private static string ZeroIfEmpty(string value) => value.Length == 0 ? "0" : value;
}
