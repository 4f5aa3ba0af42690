using System.Net;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Backup;
using HaActors.Host.Commands;
using HaActors.Host.Common;

namespace HaActors.Host.Report;

/// <summary>Collects the parts of a bug report, and notes each part that is unavailable. Used once.</summary>
/// <param name="run">Runs a program, given by its name and arguments.</param>
internal sealed class ReportCollector(ReportRedactor redactor, Func<string[], Task<ProgramOutput>> run)
{
    private const int Format = 1;
    private const int PbmUnreachable = 3;
    private const string MaxLines = "2000";

    private static readonly string[] KernelFiles =
    [
        "/proc/version", "/proc/uptime", "/proc/loadavg", "/proc/meminfo", "/proc/pressure/cpu", "/proc/net/sockstat",
        "/sys/class/dmi/id/sys_vendor", "/sys/class/dmi/id/product_name", "/proc/sys/net/core/somaxconn", "/proc/sys/net/ipv4/ip_forward",
        "/proc/sys/net/ipv4/ip_nonlocal_bind", "/proc/sys/net/ipv4/conf/all/rp_filter", "/proc/sys/net/netfilter/nf_conntrack_count",
        "/proc/sys/net/netfilter/nf_conntrack_max",
    ];

    private readonly List<(string Name, string Text)> _parts = [];
    private readonly List<string> _omissions = [];

    /// <summary>What could not be collected, and why.</summary>
    public IReadOnlyList<string> Omissions => _omissions;

    /// <summary>The queries of access level "user", which shows no clients, and two others that show none either.</summary>
    private static IEnumerable<string[]> Queries =>
        from command in Palettes.All
        where command.Level == PbmLevel.User || $"{command}" is "config history" or "lb errors"
        where !command.Arguments.Any(argument => argument.IsRequired)
        select $"{command}" == "events tail" ? ["events", "tail", "-last", MaxLines] : new[] { command.Palette, command.Name };

    /// <param name="check">The output of <c>haactors check</c>.</param>
    public void AddConfiguration(ConfigResult read, string check)
    {
        _parts.Add(("check.txt", redactor.HideInLines(check)));
        if (read.Written.IsEmpty)
            Omit("the configuration file", read.Errors.IsEmpty ? "it is empty" : $"{read.Errors[0]}");
        else
            _parts.Add(("config-file.txt", Rows.ToTable(redactor.HideInConfig(read.Written))));
    }

    /// <param name="admin">Null if the configuration is unreadable; pbm then uses its default address.</param>
    public async Task AddNodeAsync(AdminSettings? admin)
    {
        var pbm = admin?.Pbm;
        string[] client = pbm is null ? ["pbm"] : ["pbm", AddressOf(pbm)];
        var config = pbm is { Endpoint: null, Socket: "" }
            ? new ProgramOutput(null, "", "ha.admin.pbm has neither a socket nor a host")
            : await run([.. client, "config", "show", "-o", "json"]);
        if (config.Status is null or PbmUnreachable)
        {
            Omit("the running node's configuration, tables, events and metrics", config.Errors);
            return;
        }

        if (config.Status == 0)
        {
            var values = JsonSerializer.Deserialize<WrittenValue[]>(config.Text, JsonSerializerOptions.Web)!;
            _parts.Add(("config-running.txt", Rows.ToTable(redactor.HideInConfig(values))));
        }
        else
        {
            Omit("pbm config show", config.Errors);
        }

        foreach (var query in Queries.Where(query => query is not ["config", "history"] || admin is not { Apply: null }))
            Add($"pbm/{query[0]}-{query[1]}.txt", $"pbm {query[0]} {query[1]}", await run([.. client, .. query]), redactor.HideInTable);
    }

    public async Task AddMachineAsync()
    {
        _parts.Add(("version.txt", string.Join('\n', VersionInfo.GetLines())));
        var facts = new StringBuilder($"{RuntimeInformation.OSDescription}, {Environment.ProcessorCount} processors\n");
        foreach (var file in KernelFiles.Where(File.Exists))
            facts.Append($"\n{file}:\n{ReadKernelFile(file)}");
        _parts.Add(("machine.txt", facts.ToString()));
        Add("addresses.txt", "the network interfaces", await run(["ip", "-statistics", "address"]), text => text);
        Add("routes.txt", "the routes", await run(["ip", "route", "show", "table", "all"]), text => text);
    }

    /// <param name="settings">Null if the configuration has errors.</param>
    public async Task AddLogAsync(HostSettings? settings)
    {
        // An access log on standard output has the level info. Its format is the operator's, and may include cookies and other headers.
        var mayHaveRequests = settings is null or { SessionLog: { File: "", Syslog: null } };
        var level = mayHaveRequests ? "notice" : "debug";
        var log = await run(["journalctl", "--unit=haactors", $"--lines={MaxLines}", $"--priority={level}", "--output=short-iso-precise",
            "--utc", "--quiet", "--no-pager"]);
        if (log is { Status: 0, Text: "" })
        {
            Omit("the log", "the journal has no entries of haactors.service that this account may read");
            return;
        }

        Add("log.txt", "the log", log, redactor.HideInLines);
        if (log.Status == 0 && mayHaveRequests)
            Omit("log lines of level info", "the access log may be among them");
    }

    /// <summary>Returns a tar.gz with all parts and an index.</summary>
    /// <param name="folder">The folder that the archive unpacks to.</param>
    public byte[] Encode(string folder, DateTimeOffset now)
    {
        var index = $"""
            HaActors report, format {Format}, from {Environment.MachineName} at {now:u}

            Passwords, tokens, keys and the arguments of programs are hidden. Host names, addresses and rules are not.

            Not collected:
            {string.Join('\n', _omissions.DefaultIfEmpty("nothing").Select(omission => $"- {omission}"))}
            """;
        return BackupArchive.Pack(
            from part in _parts.Prepend((Name: "README.txt", Text: index))
            select new BackupFile($"{folder}/{part.Name}", BackupArchive.Private, Encoding.UTF8.GetBytes($"{part.Text.TrimEnd()}\n")));
    }

    private void Add(string name, string subject, ProgramOutput output, Func<string, string> hide)
    {
        if (output.Status == 0)
            _parts.Add((name, hide(output.Text + output.Errors)));
        else
            Omit(subject, output.Errors);
    }

    private void Omit(string subject, string reason) =>
        _omissions.Add($"{subject}: {redactor.HideInLines(reason).Trim().ReplaceLineEndings("; ")}");

    // The socket file comes first, because it identifies root, whom the port may grant a lower level.
    private static string AddressOf(PbmSettings pbm)
    {
        if (pbm.Endpoint is not { } endpoint || File.Exists(pbm.Socket))
            return pbm.Socket;
        return endpoint.Address.Equals(IPAddress.Any) ? $"{IPAddress.Loopback}:{endpoint.Port}" : $"{endpoint}";
    }

    private static string ReadKernelFile(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{e.Message}\n";
        }
    }
}
