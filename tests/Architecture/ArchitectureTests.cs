using System.Text.RegularExpressions;

namespace HaActors.Architecture.Tests;

/// <summary>Enforces the design's dependency rules by scanning the sources. Comments and strings are ignored.</summary>
public sealed partial class ArchitectureTests
{
    private static readonly string Source = Path.Combine(Repository.Root, "src");

    [Theory]
    [InlineData("Net/Wire")]
    [InlineData("Net/Redundancy")]
    public void Packet_format_and_redundancy_logic_use_no_IO_and_no_clock(string folder) => AssertNone(
        // Only the thread that runs the state machines and its interface are exempt.
        Files(folder).Where(file => !file.Contains("/Runtime/") && !file.EndsWith("IRedundancyEngine.cs")),
        """\b(Socket|FileStream|File|Console|Thread|Task|PeriodicTimer|Threading\.Timer|Stopwatch|DateTime|DateTimeOffset|TimeProvider|Environment\.TickCount\w*)\b""");

    [Fact]
    public void Simulated_code_reads_no_static_clock_and_no_shared_random_numbers() => AssertNone(
        new[] { "Net/Redundancy", "Actors/Vip", "Actors/Gossip", "Actors/Placement", "Actors/Commands", "Actors/Health" }.SelectMany(Files),
        """\b(Stopwatch\.(GetTimestamp|StartNew)|Environment\.TickCount\w*|UtcNow|Random\.Shared|Task\.Run|Cluster\.Get)\b""");

    [Fact]
    public void Only_the_Native_folder_contains_native_calls() => AssertNone(
        Files("").Where(file => !file.Contains("/Net/Native/")), """\b(DllImport|LibraryImport)\b""");

    [Fact]
    public void Only_the_Native_folder_and_the_pooled_memory_block_contain_unsafe_code() => AssertNone(
        Files("Net").Concat(Files("Proxy")).Where(file => !file.Contains("/Net/Native/") && !file.EndsWith("/Proxy/Core/MemoryBlock.cs")),
        """\bunsafe\b""");

    [Fact]
    public void Every_chain_validation_uses_the_policy_without_downloads() => Assert.DoesNotContain(
        // Docker's Unix socket has no TLS.
        Files("").Where(file => !file.EndsWith("/DockerSource.cs")),
        file => Regex.Count(Code(file), @"new (Ssl\w+AuthenticationOptions|SocketsHttpHandler|HttpClientHandler|SmtpClient|X509Chain)\b")
            > Regex.Count(Code(file), @"\bChainPolicy\.Create\("));

    [Fact]
    public void Proxy_core_knows_no_HTTP() => AssertNone(Files("Proxy/Core"), "Http|Hpack");

    [Fact]
    public void Only_one_source_file_references_SharpPcap() =>
        Assert.Single(Files(""), file => Code(file).Contains("SharpPcap", StringComparison.Ordinal));

    [Theory]
    [InlineData("sockets", """\bSystem\.Net\.Sockets\b|\bSocket\b""")]
    [InlineData("files", """\b(System\.IO(?!\.Compression)|File|Directory|FileStream)\b""")]
    [InlineData("HOCON", """\b(Hocon|Akka\.Configuration|ConfigurationFactory)\b""")]
    [InlineData("Petabridge", """\bPetabridge\b""")]
    [InlineData("wall clocks", """\b(DateTime|DateTimeOffset)\.(Utc)?Now\b|\bStopwatch\b|\bTimeProvider\.System\b""")]
    [InlineData("waits", """\bThread\.Sleep\b|\bTask\.Delay\b|\.Result\b(?!\.)|\.Wait\(|\.GetAwaiter\(\)""")]
    [InlineData("asks", """\.Ask(<|\()""")]
    [InlineData("timers of the system scheduler", """\bSystem\.Scheduler\b""")]
    public void Actors_do_not_use_forbidden_apis(string what, string pattern)
    {
        Assert.NotEmpty(what);
        AssertNone(Files("Actors"), pattern);
    }

    [Fact]
    public void Net_and_Proxy_do_not_reference_actors_or_hocon() => AssertNone(
        Files("Net").Concat(Files("Proxy")), """\b(Akka|Hocon|Petabridge)\b""");

    [Fact]
    public void Nothing_uses_the_internals_of_Akka() => AssertNone(Files(""), """\bAkka(\.\w+)*\.Internal\b|\bActorSystemImpl\b""");

    [Fact]
    public void Only_known_files_use_private_members_or_name_the_types_of_Akka_in_strings() => Assert.Equal(
        ["AkkaLogFilter.cs", "AkkaLogger.cs", "ActorSystemFactory.cs", "GossipThrottle.cs"],
        from file in Files("Host").Concat(Files("Actors"))
        where Regex.IsMatch(File.ReadAllText(file), """\bBindingFlags\.NonPublic\b|(?<!cref=)"Akka\.[A-Z][a-z]""")
        select Path.GetFileName(file));

    [Fact]
    public void Only_the_network_actor_holds_the_redundancy_engine() => AssertNone(
        Files("Actors").Where(file => !file.Contains("/Vip/Network/") && !file.EndsWith("/NodeServices.cs")),
        """\bIRedundancyEngine\b|ervices\.Redundancy\.|\.Network\.Engine\b""");

    [Fact]
    public void Host_project_does_not_make_vip_placement_decisions() =>
        AssertNone(Files("Host"), """\bPlacementPlanner\b|\bIRedundancyEngine\s*\.\s*(Open|SetPriority)\b""");

    [Fact]
    public void Every_public_type_has_a_summary()
    {
        var bare = from file in Files("")
                   let lines = File.ReadAllLines(file)
                   from i in Enumerable.Range(0, lines.Length)
                   where PublicType().IsMatch(lines[i]) && !IsDocumented(lines, i)
                   select $"{Path.GetRelativePath(Source, file)}:{i + 1}";

        Assert.Empty(bare);
    }

    [GeneratedRegex(
        """^\s*public (?:(?:static|sealed|abstract|partial|readonly|ref|unsafe) )*(?:class|record|struct|interface|enum|delegate) """)]
    private static partial Regex PublicType();

    [GeneratedRegex("""//.*?$|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])'""", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CommentOrText();

    private static bool IsDocumented(string[] lines, int line)
    {
        var i = line - 1;
        while (i >= 0 && lines[i].TrimStart().StartsWith('['))
            i--;

        while (i >= 0 && lines[i].TrimStart().StartsWith("///", StringComparison.Ordinal))
        {
            if (lines[i].Contains("<summary>", StringComparison.Ordinal)
                || lines[i].Contains("<content>", StringComparison.Ordinal)
                || lines[i].Contains("<inheritdoc", StringComparison.Ordinal))
            {
                return true;
            }

            i--;
        }

        return false;
    }

    private static void AssertNone(IEnumerable<string> files, string pattern)
    {
        var searched = files.ToList();
        Assert.NotEmpty(searched);
        var found = from file in searched
                    from Match match in Regex.Matches(Code(file), pattern)
                    select $"{Path.GetRelativePath(Source, file)}: {match.Value}";
        Assert.Empty(found);
    }

    private static string Code(string file) =>
        CommentOrText().Replace(File.ReadAllText(file), match => match.Value.StartsWith('/') ? "" : "\"\"");

    private static IEnumerable<string> Files(string folder) =>
        Directory.EnumerateFiles(Path.Combine(Source, folder), "*.cs", SearchOption.AllDirectories).Order(StringComparer.Ordinal);
}
