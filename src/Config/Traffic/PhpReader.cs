using System.Text.RegularExpressions;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Traffic;

/// <summary>Reads the keys of a backend with <c>proto = fastcgi</c>.</summary>
internal static partial class PhpReader
{
    private const int MaxValueLength = 8192;

    public static bool IsUsedBy(Section backend) => backend.Find("proto") is ConfigScalar { Text: "fastcgi" };

    /// <summary>Returns null for another protocol.</summary>
    public static PhpSettings? Read(Section backend)
    {
        var root = backend.GetMatchingText("php-root", RootPattern(), "must be the absolute path of the folder as PHP sees it");
        var variables = ReadVariables(backend, "php-env");
        var programVariables = ReadVariables(backend, "fastcgi-env");
        var scripts = ReadScripts(backend);
        if (backend.Path == "ha.backend-defaults")
            return null;
        if (!IsUsedBy(backend))
        {
            if ((FindOwnPhpKey(backend) ?? backend.FindOwn("fastcgi-env")) is { } unused)
                backend.Reading.Fail(unused, "needs proto = fastcgi");
            return null;
        }

        var hasRoot = backend.GetText("root").Length > 0;
        var runsProgram = !hasRoot && (backend.FindOwn("fastcgi-env") is not null || programVariables.Count > 0);
        if (!(hasRoot || runsProgram) || (backend.FindOwn("servers") ?? backend.FindOwn("discovery")) is null)
            backend.Reading.Fail(backend.Find("proto")!, "needs servers and root, the folder with the scripts, or else fastcgi-env");
        var bufferSize = (int)backend.GetSize("request-buffer-size", 1 << 10, 1 << 30);
        if (runsProgram)
            return ReadProgram(backend, programVariables, bufferSize);
        if (backend.FindOwn("fastcgi-env") is { } misplaced)
            backend.Reading.Fail(misplaced, "cannot be combined with root; for the scripts of a folder, write php-env");
        return new PhpSettings(root, [.. variables], bufferSize)
        {
            Scripts = ToPattern(scripts),
            UploadScripts = ToPattern(scripts.Where(entry => UploadFolders.AreNamedIn(entry.Text) || NamesOneScript(entry.Text))),
            ScriptEntries = string.Join('\n', scripts.Select(entry => entry.Text)),
            FallbackQuery = ReadFallbackQuery(backend),
        };
    }

    /// <summary>Makes the HTTP checks of FastCGI servers run a script. A check with its own port stays HTTP.</summary>
    public static BackendSettings AdaptChecks(BackendSettings backend)
    {
        if (backend.Http is not { Php: { } php, Folder: var folder })
            return backend;
        return backend with
        {
            Check = Adapt(backend.Check),
            Servers = [.. backend.Servers.Select(each => each with { Health = each.Health with { Check = Adapt(each.Health.Check) } })],
        };

        CheckSettings? Adapt(CheckSettings? check) => check is { Probe: HttpProbeSettings http, Port: 0 }
            ? check with { Probe = http with { PhpVariables = [.. SelectScript(http.Uri.Text), .. php.Variables] } }
            : check;

        PhpVariable[] SelectScript(string uri) => PhpCheckScript.Select(uri, php, folder, backend.Http.Route?.StrippedPrefix ?? "");
    }

    /// <summary>False if the fallback is a script that the entries of <c>php-scripts</c> do not let run.</summary>
    public static bool Permits(IEnumerable<ConfigScalar> scripts, string fallback)
    {
        var pattern = ToPattern(scripts);
        var path = PathOf(fallback);
        return pattern.Length == 0 || !IsScript(path) || Regex.IsMatch(path, pattern);
    }

    private static ConfigValue? FindOwnPhpKey(Section backend) =>
        backend.FindOwn("php-root") ?? backend.FindOwn("php-env") ?? backend.FindOwn("php-scripts");

    private static PhpSettings ReadProgram(Section backend, List<PhpVariable> variables, int bufferSize)
    {
        if (FindOwnPhpKey(backend) is { } unused)
            backend.Reading.Fail(unused, "needs root, the folder with the scripts");
        if (!variables.Exists(variable => variable.Name == "SCRIPT_FILENAME"))
        {
            backend.Reading.Warnings.Add($"{backend.Find("fastcgi-env")!.Path}: names no program, so fcgiwrap responds with 403. "
                + "Add SCRIPT_FILENAME = \"/PATH/OF/PROGRAM\"; a server that is itself the program ignores it");
        }

        return new PhpSettings("", [.. variables], bufferSize);
    }

    private static List<PhpVariable> ReadVariables(Section backend, string key)
    {
        var variables = new List<PhpVariable>();
        foreach (var (name, value) in (backend.Find(key) as ConfigObject ?? backend.GetBlock(key))?.Fields ?? [])
        {
            if (NamePattern().IsMatch(name) && value is ConfigScalar { Text: { Length: <= MaxValueLength } text } && !text.Contains('\0'))
                variables.Add(new PhpVariable(name, text));
            else
                backend.Reading.Fail(value, $"must be a name of letters, digits and _, with a text of at most {MaxValueLength} characters");
        }

        return variables;
    }

    private static string ReadFallbackQuery(Section backend)
    {
        if (backend.Find("fallback") is not ConfigScalar fallback || fallback.Text.Split('?', 2) is not [_, var query])
            return "";
        return RuleErrors.ParseOrReport(backend.Reading, fallback, Validate) ?? "";

        string Validate() => TextFormat.Parse(ActionSyntax.ForBackend.ValidateQuery(query)).HasMap
            ? throw new FormatException("cannot read a map; store the value with set-var in rules, and use %[var(NAME)]")
            : query;
    }

    private static List<ConfigScalar> ReadScripts(Section backend)
    {
        var entries = backend.GetList("php-scripts");
        foreach (var invalid in entries.Where(entry => !ScriptPattern().IsMatch(entry.Text)))
            backend.Reading.Fail(invalid, "must be a script or a folder below the root, such as \"/index.php\", \"/*.php\" or \"/admin\"");
        var fallback = backend.GetText("fallback");
        if (!Permits(entries, fallback))
            backend.Reading.Fail(backend.Find("php-scripts")!, $"must include the fallback {PathOf(fallback)}; or write fallback = \"\"");
        return [.. entries];
    }

    private static string PathOf(string fallback) => $"/{fallback.Split('?')[0].TrimStart('/')}";

    private static bool IsScript(string path) => path.EndsWith(".php", StringComparison.Ordinal);

    private static bool NamesOneScript(string entry) => IsScript(entry) && !entry.Contains('*');

    private static string ToPattern(IEnumerable<ConfigScalar> scripts) => string.Join('|', scripts.Select(script => script.Text.Trim('/'))
        .Select(path => $"^/{string.Join("[^/]*", path.Split('*').Select(Regex.Escape))}{(IsScript(path) ? @"\z" : "/")}"));

    [GeneratedRegex(@"^(/\P{Cc}{0,4095})?\z")]
    private static partial Regex RootPattern();

    // In paths, "*.php" and "~REGEX" have meanings that they would not have here.
    [GeneratedRegex(@"^(?![*~])/?[^/.\p{Cc}][^/\p{Cc}]{0,254}(/[^/.\p{Cc}][^/\p{Cc}]{0,254}){0,32}/?\z")]
    private static partial Regex ScriptPattern();

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_]{0,255}\z")]
    private static partial Regex NamePattern();
}
