using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;

namespace HaActors.Net.Forwarding.Diagnosis;

/// <summary>
/// Lists the machine's packet filter in nft syntax. It runs the nft and iptables programs instead of calling libnftables. The library would
/// block its other callers in this process during a listing, and would load iptables plug-ins into the process. Without CAP_NET_ADMIN or
/// those programs, the listing is empty.
/// </summary>
internal static partial class FilterListing
{
    /// <summary>The table name given to the filter table of iptables-legacy.</summary>
    public const string LegacyTable = "iptables-legacy";

    private const int MaxLength = 16 * 1024 * 1024;

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);
    private static readonly string[] Folders = ["/usr/sbin", "/sbin", "/usr/bin", "/usr/local/sbin"];

    /// <summary>Reads the rules of the calling thread's network namespace. Blocks.</summary>
    public static string Read() => Run("nft", "--stateless", "--terse", "list", "ruleset") + ReadLegacy("ip") + ReadLegacy("ip6");

    /// <summary>
    /// Translates iptables-save output to nft syntax. Matches that <see cref="PacketFilter"/> ignores are copied unchanged.
    /// </summary>
    public static string FromIptables(string family, string saved)
    {
        var lines = saved.Split('\n').Select(line => line.Split(' ', 3)).ToArray();
        var rules = lines.Where(words => words is ["-A", _, _]).ToLookup(words => words[1], words => ToNftRule(words[2]));
        var text = new StringBuilder($"table {family} {LegacyTable} {{\n");
        foreach (var words in lines.Where(words => words is [[':', ..], _, ..]))
        {
            text.Append($"\tchain {words[0][1..]} {{\n");
            if (words[1] != "-")
                text.Append($"\t\ttype filter hook {words[0][1..].ToLowerInvariant()} priority 0; policy {words[1].ToLowerInvariant()};\n");
            text.AppendJoin("", rules[words[0][1..]].Select(rule => $"\t\t{rule}\n")).Append("\t}\n");
        }

        return text.Append("}\n").ToString();
    }

    private static string ToNftRule(string options) => OptionRegex().Replace(options, option =>
    {
        var (not, value) = (option.Groups["not"].Success ? "!= " : "", option.Groups["value"].Value);
        return option.Groups["name"].Value switch
        {
            "-i" => $"iifname {not}\"{value.Replace('+', '*')}\"",
            "-o" => $"oifname {not}\"{value.Replace('+', '*')}\"",
            "-p" => $"meta l4proto {not}{value}",
            "--dport" => $"th dport {not}{value.Replace(':', '-')}",
            "--ctstate" or "--state" => $"ct state {not}{value.ToLowerInvariant()}",
            "-j" when value is "ACCEPT" or "DROP" or "REJECT" or "RETURN" => value.ToLowerInvariant(),
            "-j" => value == "NFQUEUE" ? "queue" : $"jump {value}",
            "-g" => $"goto {value}",
            _ => "",
        };
    });

    // Reads the iptables-legacy rules only if their table exists. Otherwise listing them would load the legacy kernel modules.
    private static string ReadLegacy(string family)
    {
        var tables = $"/proc/thread-self/net/{family}_tables_names";
        try
        {
            return File.Exists(tables) && File.ReadAllLines(tables).Contains("filter")
                ? FromIptables(family, Run($"{family}tables-legacy-save", "-t", "filter"))
                : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private static string Run(string program, params string[] arguments)
    {
        if (Folders.Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists) is not { } path)
            return "";
        try
        {
            using var child = ChildProcess.Start(path, arguments, []);
            try
            {
                using var output = new MemoryStream();
                var buffer = new byte[64 * 1024];
                child.Output.Blocking = true;
                child.Output.ReceiveTimeout = (int)ReadTimeout.TotalMilliseconds;
                while (output.Length < MaxLength && child.Output.Receive(buffer) is > 0 and var length)
                    output.Write(buffer, 0, length);
                // Discard an incomplete listing, because it may lack the rule that accepts the connections.
                return output.Length < MaxLength && child.Completion.Wait(ReadTimeout) && child.Completion.Result == 0
                    ? Encoding.UTF8.GetString(output.GetBuffer(), 0, (int)output.Length)
                    : "";
            }
            finally
            {
                child.SignalGroup(ChildProcess.SigKill);
            }
        }
        catch (Exception e) when (e is LinuxException or SocketException)
        {
            return "";
        }
    }

    [GeneratedRegex("""(?<not>! )?(?<!\S)(?<name>-[iopjgm]|--dport|--ctstate|--state|--comment) (?<value>"(\\.|[^"\\])*"|\S+)""")]
    private static partial Regex OptionRegex();
}
