using System.Text.RegularExpressions;
using HaActors.Proxy.Matching;

namespace HaActors.Config.Values;

/// <summary>Regular expressions that are matched against untrusted input.</summary>
internal static class CheckPatterns
{
    public const string SyntaxMessage = "must be a regular expression without backreferences and lookarounds";

    /// <summary>
    /// Compiles a non-backtracking expression, so that matching takes linear time. Returns null if the pattern is invalid.
    /// </summary>
    public static Regex? Parse(string text)
    {
        try
        {
            return Patterns.Compile(text, ignoreCase: false);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
