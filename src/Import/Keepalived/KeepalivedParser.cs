using System.Collections.Immutable;
using System.Text;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Parses a keepalived file (keepalived.conf(5)): one statement per line, blocks in braces, and comments that start at any unquoted
/// <c>!</c> or <c>#</c>. If the opening brace after a block keyword is missing, the parser warns and continues as if it were there.
/// </summary>
internal sealed class KeepalivedParser
{
    private static readonly string[] BlockKeywords =
    [
        "global_defs", "static_ipaddress", "static_routes", "vrrp_script", "vrrp_instance", "vrrp_sync_group", "vrrp_track_process",
        "vrrp_track_file",
        "track_file", "virtual_server", "virtual_server_group", "real_server", "virtual_ipaddress", "virtual_ipaddress_excluded",
        "track_interface",
        "track_script", "track_process", "authentication", "unicast_peer", "notification_email", "TCP_CHECK", "HTTP_GET", "SSL_GET",
        "SMTP_CHECK",
        "MISC_CHECK", "DNS_CHECK", "PING_CHECK", "UDP_CHECK",
    ];

    private readonly List<Statement> _tokens = [];
    private readonly ImportWarnings _warnings;
    private int _position;

    private KeepalivedParser(ImportWarnings warnings) => _warnings = warnings;

    public static ImmutableArray<KeepalivedBlock> Read(IEnumerable<KeepalivedLine> lines, ImportWarnings warnings)
    {
        var reader = new KeepalivedParser(warnings);
        foreach (var (file, number, text) in lines)
            reader.Tokenize(file, number, text);
        var blocks = ImmutableArray.CreateBuilder<KeepalivedBlock>();
        while (reader._position < reader._tokens.Count)
        {
            blocks.AddRange(reader.ParseBlocks(depth: 0));
            if (reader._position < reader._tokens.Count)
                warnings.AddNeedsAction(reader._tokens[reader._position++], "this brace closes no block. Check the structure of the file.");
        }

        return blocks.ToImmutable();
    }

    /// <summary>Parses statements up to a closing brace or the end of the file.</summary>
    private ImmutableArray<KeepalivedBlock> ParseBlocks(int depth)
    {
        var blocks = ImmutableArray.CreateBuilder<KeepalivedBlock>();
        for (; _position < _tokens.Count && _tokens[_position].Keyword != "}";)
        {
            var head = _tokens[_position++];
            var opens = _position < _tokens.Count && _tokens[_position].Keyword == "{";
            if (opens)
            {
                _position++;
            }
            else if (BlockKeywords.Contains(head.Keyword) && _position < _tokens.Count
                && _tokens[_position].Keyword != "}" && !(head.Keyword == "track_file" && head.Words.Length > 1))
            {
                _warnings.AddNeedsAction(head, $"{head}", "the opening brace is missing and was assumed.");
            }
            else
            {
                blocks.Add(new KeepalivedBlock(head, []));
                continue;
            }

            ImportFile.CheckDepth(depth, head);
            var contents = UnquotedNotifyArguments.Remove(ParseBlocks(depth + 1), _warnings);
            blocks.Add(new KeepalivedBlock(head, KeepalivedDifferences.WithoutIgnoredRepetitions(head, contents, _warnings)));
            if (_position < _tokens.Count)
                _position++;
            else
                _warnings.AddNeedsAction(head, $"{head}", "the closing brace is missing and was assumed at the end of the file.");
        }

        return blocks.ToImmutable();
    }

    private void Tokenize(string file, int number, string line)
    {
        var words = ImmutableArray.CreateBuilder<string>();
        var word = new StringBuilder();
        var (inWord, quote) = (false, '\0');
        for (var i = 0; i < line.Length; i++)
        {
            var (c, quoted) = (line[i], quote != '\0');

            // Only the command of a program may have single quotes and escaped quotes.
            var isCommand = words.Count > 0
                && (words[0] is "script" or "misc_path" || words[0].StartsWith("notify", StringComparison.Ordinal));
            if (quoted && isCommand && c == '\\' && i + 1 < line.Length && line[i + 1] == quote)
            {
                word.Append(line[++i]);
            }
            else if (quoted ? c == quote : c == '"' || (c == '\'' && isCommand))
            {
                quote = quoted ? '\0' : c;
                inWord = true;
            }
            else if (!quoted && c == '\\' && i + 1 < line.Length && line[i + 1] is '!' or '#')
            {
                word.Append(line[++i]);
                inWord = true;
            }
            else if (!quoted && c is '!' or '#')
            {
                // A comment can start in the middle of a word, as in decomment() in keepalived's parser.c. The rest of the line may be part
                // of a password, so the warning does not quote it.
                if (inWord)
                {
                    _warnings.AddNeedsAction(new Statement(file, number, [c.ToString()]), $"{(words.Count > 0 ? words[0] : word)}",
                        $"{c} starts a comment, as it does in keepalived. To keep the rest, quote the value on all machines.");
                }
                else
                {
                    _warnings.Comments.Add(file, number, line[(i + 1)..]);
                }

                break;
            }
            else if (!quoted && Typography.IsNoBreakSpace(c))
            {
                Typography.WarnAboutSpace(new Statement(file, number, [" "]), _warnings);
                EndWord();
            }
            else if (!quoted && c is ' ' or '\t' or '{' or '}')
            {
                EndWord();
                if (c is '{' or '}')
                {
                    Flush();
                    _warnings.Comments.EndBlock();
                    _tokens.Add(new Statement(file, number, [c.ToString()]));
                }
            }
            else
            {
                word.Append(c);
                inWord = true;
            }
        }

        EndWord();
        Flush();

        void EndWord()
        {
            if (inWord)
                words.Add(word.ToString());
            word.Clear();
            inWord = false;
        }

        void Flush()
        {
            if (words.Any(Typography.HasCurlyQuotes))
                _warnings.AddChanged(new Statement(file, number, [words[0]]), Typography.QuoteProblem);
            if (words.Count == 0)
                return;
            _tokens.Add(new Statement(file, number, words.ToImmutable()) { Sequence = _tokens.Count });
            _warnings.Comments.AddStatement(
                _tokens[^1], startsSection: words[0] is "global_defs" or "vrrp_script" or "vrrp_instance" or "virtual_server");
            words.Clear();
        }
    }
}
