using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Scripts;

namespace HaActors.Config.Scripts;

/// <summary>Reads one entry of <c>ha.scripts</c>, and compiles its file. It runs no Lua code.</summary>
internal sealed class ScriptEntryReader(string name, ConfigObject block, ConfigReadContext reading)
{
    private const int MinKeyLength = 16, MaxKeyLength = 4096;
    private const int MaxErrors = 10;

    private readonly Section _section = new(reading, block);
    private readonly List<string> _files = [];

    /// <summary>An entry with an error is returned too, so that the rules which name it report none of their own.</summary>
    public static Dictionary<string, ScriptEntry> ReadAll(Section ha) => ha.GetEntries(ConfigSchema.Scripts)
        .ToDictionary(entry => entry.Key, entry => new ScriptEntryReader(entry.Key, entry.Value, ha.Reading).Read());

    private ScriptEntry Read()
    {
        var size = _section.Find("counter-size") is null
            ? LimitSettings.DefaultSize
            : _section.GetInt("counter-size", LimitSettings.MinSize, LimitSettings.MaxSize);
        var script = ReadSource() with
        {
            Backends = _section.Find("backends") is null ? [] : [.. _section.GetList("backends").Select(backend => backend.Text)],
            Maps = ReadBlock("maps", ReadMap),
            Lists = ReadBlock("lists", ReadList),
            Keys = ReadBlock("keys", ReadKey),
            Counters = ReadBlock("counters", (counters, key) =>
                new ScriptCounter(key, counters.GetDuration(key, TimeSpan.FromSeconds(1), LimitSettings.MaxPeriod), size)),
        };
        var examples = ExampleReader.ReadAll(_section);
        _section.RejectUnknownKeys();
        return new ScriptEntry(script with { Version = ComputeVersion(script) }, examples);
    }

    private ScriptSettings ReadSource()
    {
        var unknown = new ScriptSettings(name, "", []) { Handlers = [.. Enum.GetValues<ScriptHandler>()] };
        if (_section.GetScalar("file") is not { } file || ReadFile(file, ScriptCompiler.MaxSourceSize) is not { } source)
            return unknown;
        if (!ScriptCompiler.IsAvailable)
        {
            if (reading.IsOffline)
                reading.SkippedFiles.Add($"{file.Text}: {ScriptCompiler.MissingLibrary}");
            else
                reading.Fail(file, ScriptCompiler.MissingLibrary);
            return unknown;
        }

        List<string> errors = [];
        var script = new ScriptSettings(name, Path.GetFileName(reading.OriginalOf(file.Text)), [.. source]);
        script = ScriptCompiler.Compile(script, Names.FindMostSimilar, errors);
        foreach (var error in errors.Take(MaxErrors))
            reading.Fail(file, error);
        return errors.Count == 0 ? script : unknown;
    }

    private ImmutableArray<T> ReadBlock<T>(string key, Func<Section, string, T?> read)
        where T : class
    {
        var entries = _section.GetSection(key);
        var fields = _section.GetBlock(key)?.Fields ?? [];
        foreach (var (entry, value) in fields.Where(field => !Names.IsEntryName(field.Key)))
            reading.Fail(value.Path, entry, Names.EntryRule, value.Source);
        return [.. fields.Select(field => read(entries, field.Key)).OfType<T>()];
    }

    private ScriptMap? ReadMap(Section maps, string key)
    {
        if (maps.GetScalar(key) is not { } file || !(ListSource.IsDownload(file.Text) || IsAbsolute(file)) || reading.TrySkip(file.Text))
            return null;
        if (!ListSource.IsDownload(file.Text))
            _files.Add(file.Text);
        return RuleErrors.ParseOrReport(reading, file, () =>
        {
            if (file.Text.AsSpan().ContainsAny(",()[]"))
                throw new FormatException("the path of a map must have no commas or brackets");
            reading.RecordList(file.Path, file.Text);
            MapLines.Validate(reading, file.Path, file.Text);
            DownloadedConditions.RegisterMap(file.Text, call: $",map({file.Text})");
            TextFormat.Parse($"%[src,map({file.Text})]");
            return new ScriptMap(key, file.Text, ListSource.IsDownload(file.Text));
        });
    }

    private ScriptList? ReadList(Section lists, string key)
    {
        var items = lists.GetList(key);
        if (items.FirstOrDefault(item => GeoIpReader.KindOf(item.Text) != GeoIpKinds.None) is { } location)
        {
            reading.Fail(location, "must be a network, a file or a URL; a script reads ha.get(\"country\") or ha.get(\"asn\")");
            return null;
        }

        _files.AddRange(items.Select(item => item.Text).Where(item => item.StartsWith('/')));
        return new ScriptList(key, NetworkListReader.ReadAccessList(lists, key) ?? NetworkList.Empty);
    }

    private ScriptKey? ReadKey(Section keys, string key)
    {
        if (keys.GetScalar(key) is not { } file || ReadFile(file, MaxKeyLength) is not { } content)
            return null;
        var secret = content.AsSpan().TrimEnd("\r\n"u8);
        if (secret.IsEmpty)
            reading.Fail(file, "the file is empty, so anyone could sign; write a key with: openssl rand -hex 32 >FILE");
        else if (secret.Length < MinKeyLength)
            reading.Warnings.Add($"{file.Path}: the key has fewer than {MinKeyLength} bytes, so a client could guess it");
        return new ScriptKey(key, [.. secret]);
    }

    private byte[]? ReadFile(ConfigScalar file, int maxSize)
    {
        if (!IsAbsolute(file) || reading.ReadFile(file, path => InputFile.ReadBytes(path, maxSize)) is not { } content)
            return null;
        reading.RecordFingerprint(file.Path, Convert.ToHexStringLower(SHA256.HashData(content)), file.Text);
        _files.Add(file.Text);
        return content;
    }

    // The value is left out, because it may be a key that was meant for the file.
    private bool IsAbsolute(ConfigScalar file)
    {
        if (!file.Text.StartsWith('/'))
            reading.Fail(file.Path, null, "must be the absolute path of a file, such as /etc/haactors/NAME", file.Source);
        return file.Text.StartsWith('/');
    }

    // A revision has its own copies of the files, so their content stands for their paths.
    private string ComputeVersion(ScriptSettings script)
    {
        var values = from value in WrittenValue.FromTree(block with { Fields = block.Fields.RemoveAll(field => field.Key == "examples") })
                     select $"{value.Path}={(_files.Contains(value.Value) ? reading.FingerprintOf(value.Value) : value.Value)}\n";
        var text = script.FileName + string.Concat(values.Order(StringComparer.Ordinal));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }
}
