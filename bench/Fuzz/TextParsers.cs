using System.Buffers;
using System.Text;
using HaActors.Config;
using HaActors.Config.Credentials;
using HaActors.Config.Syntax;
using HaActors.Host.Peers;
using HaActors.Import;
using HaActors.Import.Haproxy;
using HaActors.Import.Hfm;
using HaActors.Import.Keepalived;
using HaActors.Net.Files;
using HaActors.PbmProtocol;

namespace HaActors.Bench.Fuzz;

/// <summary>Fuzz targets for the parsers of HaActors.Host: configurations, imported files, pbm frames and peer frames.</summary>
internal static class TextParsers
{
    public static IEnumerable<FuzzTarget> All =>
    [
        CreateTarget("hocon", FuzzHocon, """
            { } [ ] = : , . += ${ ${? } " " \" \\u0041 # // include null true 10ms a.b "a b"
            """,
            "ha { node { name = h1, weight = 100 }, vips { web { id = 51, addresses = [\"10.0.0.1/24\", \"::1/64\"] } } }\n",
            "a = ${b} 1\nb = [1, 2] ${?c}\na.\"x y\" : { d += 3 } // e\n\"f\" = \"\\u0041\\n\" # g"),
        CreateTarget("keepalived", bytes => FuzzImport(ImportKeepalived, bytes, NeutralizeFileNames), """
            { } ! # " vrrp_instance virtual_ipaddress virtual_server real_server priority track_script @main @^main $A= $A ~SEQ(
            dev eth0 weight -20 TCP_CHECK misc_path
            """,
            "global_defs {\n router_id a\n}\nvrrp_script s {\n script \"/x y\"\n interval 2\n weight -20\n}\nvrrp_instance V {\n"
            + " state MASTER\n interface eth0\n virtual_router_id 51\n priority 100\n advert_int 1\n"
            + " authentication {\n  auth_type PASS\n  auth_pass x\n }\n virtual_ipaddress {\n  10.0.0.1/24 dev eth0\n }\n track_script {\n"
            + "  s\n }\n}\n",
            "virtual_server 10.0.0.1 80 {\n delay_loop 6\n lb_algo rr\n protocol TCP\n real_server 10.0.0.2 80 {\n  weight 1\n"
            + "  HTTP_GET {\n   url {\n    path /\n    status_code 200\n   }\n  }\n }\n}\n"),
        CreateTarget("haproxy", bytes => FuzzImport(ReadHaproxy, bytes, text => text), """
            frontend backend listen defaults global bind server acl use_backend if unless { } !{ hdr(host) -i path_beg
            http-request set-header %[src] option httpchk check inter 2s \ " ' # $ ssl crt
            """,
            "global\n maxconn 100\ndefaults\n mode http\n timeout client 5s\nfrontend f\n bind *:80\n acl a path_beg /a\n"
            + " http-request set-header X %[src] if a !{ hdr(host) -i b }\n use_backend b if a\n default_backend b\n"
            + "backend b\n balance roundrobin\n option httpchk GET /h\n cookie c insert indirect\n"
            + " server s1 10.0.0.1:80 check inter 2s weight 5\n",
            "listen l\n bind :25\n mode tcp\n stick-table type ip size 1k expire 5m\n stick on src\n"
            + " server s 10.0.0.1:25 send-proxy backup\n"),
        CreateTarget("hfm", bytes => FuzzImport(HighFrequencyMonitorImport.Read, bytes, text => text), """
            { } [ ] = ; , " <<END END # /* */ test test_arguments change_fail interval 1s status always-fail runs
            """,
            "interval = 2s\ngroup {\n web {\n  test = /bin/check\n  test_arguments = [ \"a\", \"b c\" ]\n  change_fail = /bin/f\n"
            + "  change_fail_arguments = <<END\na\nb\nEND\n  change_success_debounce = 2\n }\n}\n"),
        new(
            "pbm",
            [
                BuildFrame("""{"type":"run","palette":"vip","command":"show","arguments":["-o","json"]}"""),
                BuildFrame("""{"type":"get-palettes"}""")
            ],
            SplitTokens("""{ } [ ] " , : null "type" "answer" "palettes" "items" "arguments" \\ud800"""),
            FuzzPbmFrames) { Repair = RepairFrame },
        new("peers", [[3, 0, 0, 0, 1, 2, 3, 0, 0, 0, 0, 1, 0, 0, 0, 9]], [[0, 0, 0, 0], [255, 255, 255, 255], [0, 1, 0, 0]],
            FuzzPeerFrames),
    ];

    private static FuzzTarget CreateTarget(string name, FuzzTarget.Parser parse, string words, params string[] samples) =>
        new(name, [.. samples.Select(Encoding.UTF8.GetBytes)], SplitTokens(words), parse) { MaxLength = 1000 };

    private static byte[][] SplitTokens(string words) =>
    [
        .. words.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(word => new[] { word, $" {word} " })
            .Append("\n")
            .Select(Encoding.UTF8.GetBytes),
    ];

    private static long FuzzHocon(Span<byte> bytes)
    {
        var text = Encoding.UTF8.GetString(bytes);
        var lines = Enumerable.Range(1, text.Count(c => c == '\n') + 1).Select(line => $"{line}");
        var errors = new List<ConfigError>();
        var config = new ConfigText(text, [.. lines], []);
        return ConfigTree.Parse(config, errors) is { } root
            ? 1000 + ScoreStructure(root) + RepeatedKeys.FindErrors(config).Count()
            : HashErrorMessage(errors[0].Rule);
    }

    private static long ScoreStructure(ConfigValue value) => value switch
    {
        ConfigObject block => 1 + block.Fields.Sum(field => ScoreStructure(field.Value)),
        ConfigList list => 100 + list.Items.Sum(ScoreStructure),
        _ => 10_000,
    };

    /// <summary>Hashes an error message without its quoted parts.</summary>
    private static long HashErrorMessage(string rule) =>
        -string.GetHashCode(string.Concat(rule.Split('\'').Where((_, part) => part % 2 == 0)).Split(" (line")[0], StringComparison.Ordinal)
        % 1_000_000L;

    private static void ReadHaproxy(string file, string text, HoconBlock ha, ImportWarnings warnings) =>
        HaproxyImport.Read([(file, text)], ha, warnings);

    private static void ImportKeepalived(string file, string text, HoconBlock ha, ImportWarnings warnings) =>
        KeepalivedImport.Read(file, text, ha, warnings, interfaces: null, home: null);

    private static long FuzzImport(Action<string, string, HoconBlock, ImportWarnings> read, Span<byte> bytes, Func<string, string> change)
    {
        var (root, warnings) = (new HoconBlock(), new ImportWarnings());
        try
        {
            read("fuzz", change(Encoding.UTF8.GetString(bytes)), root.GetOrAddBlock("ha"), warnings);
        }
        catch (IOException error) when (error.Message.EndsWith(FileText.InvalidEncoding, StringComparison.Ordinal))
        {
            return -1;
        }

        using var output = new StringWriter();
        warnings.Write(output);
        return (root.ToString().Length / 8 * 1000) + (output.GetStringBuilder().Length / 32);
    }

    /// <summary>
    /// Changes the file names in an input so that they name no existing file, because an import reads the files that its input refers to.
    /// </summary>
    private static string NeutralizeFileNames(string text)
    {
        var changed = new StringBuilder(text.Length);
        foreach (var character in text)
        {
            if (character == '/' && (changed.Length == 0 || !char.IsAsciiLetterOrDigit(changed[^1])))
                changed.Append("/nowhere");
            changed.Append(character);
        }

        return changed.ToString().Replace("include", "inclose", StringComparison.OrdinalIgnoreCase);
    }

    private static byte[] BuildFrame(string json) => [0, 0, (byte)(json.Length >> 8), (byte)json.Length, .. Encoding.ASCII.GetBytes(json)];

    private static long FuzzPbmFrames(Span<byte> bytes)
    {
        using var stream = new FrameStream(new MemoryStream(bytes.ToArray()));
        try
        {
            return stream.ReadAsync(FrameStream.MaxRequestBytes, CancellationToken.None).GetAwaiter().GetResult() switch
            {
                null => 0,
                RunCommand run => 1000 + (run.Palette.Length * 100) + run.Arguments.Count,
                var other => 10 + other.GetType().Name.Length,
            };
        }
        catch (Exception error) when (error is IOException or InvalidDataException)
        {
            return error is InvalidDataException ? -1 : -2;
        }
    }

    private static long FuzzPeerFrames(Span<byte> bytes)
    {
        var (rest, messages) = (new ReadOnlySequence<byte>(bytes.ToArray()), 0);
        try
        {
            while (PeerFrame.TryRead(ref rest, maxLength: 1000) is { } message)
                messages += 1 + (message.Length > 0 ? 100 : 0);
            return messages;
        }
        catch (PeerRejectedException)
        {
            return -1 - messages;
        }
    }

    private static int RepairFrame(Span<byte> buffer, int length)
    {
        if (length < 4)
            return length;
        (buffer[0], buffer[1], buffer[2], buffer[3]) = (0, 0, (byte)((length - 4) >> 8), (byte)(length - 4));
        return length;
    }
}
