using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>The arguments of an action, and the checks that actions share. Each method throws FormatException for bad input.</summary>
public interface IActionSyntax
{
    string[] Arguments { get; }

    RuleKind Kind { get; }

    /// <summary>Validates a text with variables for a header or the request line.</summary>
    string ValidateTemplate(string text, bool hasGroups = false);

    /// <summary>Like <see cref="ValidateTemplate"/>, for a body, which may contain any character.</summary>
    string ValidateVariables(string text, bool hasGroups = false);

    /// <summary>Validates the template of a query that has no regular expression.</summary>
    string ValidateQuery(string text);

    /// <summary>Validates the name of a header that a rule may change.</summary>
    string ValidateHeader(string name, bool allowsHost = true);

    string ValidatePrintable(string text);

    bool IsToken(string name);

    int ParseNumber(string text, int min, int max);

    TimeSpan ParsePeriod(string text);

    /// <summary>Returns the text for <see cref="TextKey"/>; null unless the words are <c>[raw] TEXT</c> with a variable.</summary>
    string? ParseKey(string[] words);

    /// <summary>Reads a file. A reload then notices its changes, and <c>config apply</c> copies it to all nodes.</summary>
    ImmutableArray<byte> ReadFile(string file, int maxMegabytes);

    /// <summary>True if a check for another machine leaves the file out, because this machine lacks it.</summary>
    bool SkipsFile(string file);

    /// <summary>Returns a list of <c>ha.userlists</c>, or reads a password file like <see cref="ReadFile"/>.</summary>
    UserList ReadUsers(string name);

    /// <summary>Returns an entry of <c>ha.scripts</c>.</summary>
    ScriptSettings FindScript(string name);

    /// <summary>The error for a word that is not one of a few choices.</summary>
    FormatException UnexpectedWord(string word, params string[] choices);
}
