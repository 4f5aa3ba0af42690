using HaActors.Config.Syntax;
using HaActors.Embedded.HoconText;

namespace HaActors.Config.Tests.Syntax;

public sealed class HoconTokenizerTests
{
    private const string Raw = "\"\"\"";
    private const string Defaults = "ha.site-defaults.deny = [default]\n";

    private static readonly string[] Fragments = ["\"", "\"\"", "\\", "#", "//", "{", "}", "[", "${x}", "\n", ",", ".", "+=", " ", "k = 1"];

    [Fact]
    public void Scanner_finds_the_keys_and_substitutions_that_the_parser_finds_in_generated_texts()
    {
        for (var seed = 0; seed < 2000; seed++)
        {
            var generator = new TextGenerator(new Random(seed));
            var text = generator.Fields(depth: 0);

            var scanned = HoconScanner.Scan(text);

            var keys = scanned.Statements.SelectMany(key => key.Path.Select((_, last) => KeyPath.Format(key.Path[..(last + 1)])));
            Assert.True(scanned.IsBalanced && keys.ToHashSet().SetEquals(ListKeys(HoconTextParser.Parse(text), [])), text);
            Assert.Equal(generator.Variables, Substitutions.FindPaths(text).Select(path => Assert.Single(path)));
        }
    }

    [Fact]
    public void Tokens_cover_any_text_without_gaps()
    {
        var random = new Random(1);
        for (var i = 0; i < 5000; i++)
        {
            var text = string.Concat(random.GetItems<string>([.. Fragments, "${", "${?"], random.Next(12)));

            Assert.Equal(text, string.Concat(HoconTokenizer.Split(text).Select(token => text[token.Start..token.End])));
            Assert.Equal(text, Substitutions.Replace(text, (_, _) => null));
        }
    }

    [Theory]
    [InlineData($"ha.sites.\"a.test\" {{\n respond = {Raw}\"cache\"{Raw}\n deny += own }}", "default")]
    [InlineData("ha.sites.\"a.test\" { respond = 200 } { deny += own }", "default")]
    [InlineData("ha.sites.\"a.test\".\"d\\u0065ny\" += own", "default")]
    [InlineData("ha.sites.\"a.test\".deny = ${?ha.sites.\"a.test\".deny} [own]", "default")]
    [InlineData("base.deny = [copied]\nha.sites.\"a.test\" = { respond = 200 } ${base}\nha.sites.\"a.test\".deny += own", "copied")]
    [InlineData("base.deny = [copied]\nha.sites.\"a.test\" = ${base} { deny += own }", "copied")]
    public void Extended_list_keeps_its_earlier_items(string text, string earlier)
    {
        List<ConfigError> errors = [];

        var tree = ConfigTree.Parse(ConfigLoader.FromText("", Defaults + text), errors);

        Assert.Empty(errors);
        var deny = (ConfigList)tree!.Find(["ha", "sites", "a.test", "deny"])!;
        Assert.Equal([earlier, "own"], deny.Items.Select(item => ((ConfigScalar)item).Text));
    }

    private static IEnumerable<string> ListKeys(Node node, string[] path) =>
        from field in (node as ObjectNode)?.Fields ?? []
        from key in ListKeys(field.Value, [.. path, field.Key]).Append(KeyPath.Format([.. path, field.Key]))
        select key;

    /// <summary>Writes valid HOCON whose strings and comments are full of syntax. No key is written twice.</summary>
    private sealed class TextGenerator(Random random)
    {
        private int _names;

        public List<string> Variables { get; } = [];

        public string Fields(int depth) => string.Concat(Enumerable.Range(0, random.Next(4)).Select(_ => Field(depth) + Separator()));

        private string Field(int depth) => Key() + random.Next(depth < 3 ? 7 : 4) switch
        {
            0 => $" = {Quoted()}",
            1 => $":{Comment()}a/b {Substitution()} {Quoted()}",
            2 => $" += {Quoted()}",
            3 => $"=[{Quoted()}{Separator()}{{ inner = {Quoted()} }}]",
            4 => $" {{{Fields(depth + 1)}}}",
            5 => $" = {Substitution()} {{{Fields(depth + 1)}}}",
            _ => $" {{{Fields(depth + 1)}}} {Substitution()} {{{Fields(depth + 1)}}}",
        };

        private string Key() => random.Next(5) switch
        {
            0 => $"{Quoted()}{_names++}",
            1 => $"two words{_names++}",
            2 => $"{Key()} . {Key()}",
            3 => $"included{Quoted()}{_names++}",
            _ => $"k{_names++}",
        };

        private string Substitution()
        {
            Variables.Add($"unset {Noise()}");
            return $"${{?{HoconText.Quote(Variables[^1])}}}";
        }

        private string Quoted() =>
            Noise() is var text && random.Next(2) == 0 && !text.Contains(Raw) ? Raw + text + Raw : HoconText.Quote(text);

        private string Separator() => random.Next(3) switch { 0 => ",", 1 => "\r\n\uFEFF", _ => Comment() };

        private string Comment() => $" {(random.Next(2) == 0 ? "#" : "//")}{Noise().Replace("\n", "")}\n";

        private string Noise() => string.Concat(random.GetItems(Fragments, random.Next(4)));
    }
}
