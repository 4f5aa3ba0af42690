using HaActors.Import.Haproxy;
using HaActors.Import.Haproxy.Acls;

namespace HaActors.Import.Review;

/// <summary>Says what replaces a Lua script, and the other computations that a node's rules lack.</summary>
internal static class ScriptAdvice
{
    private const string Guide = ImportCommand.ScriptGuide;

    /// <summary>Returns null if the line needs none of them.</summary>
    public static Correction? Find(Blocker blocker, HaproxySource source)
    {
        var at = blocker.At!;
        var call = blocker.Text.Split(' ').Concat(at.Words).FirstOrDefault(ImportedVariables.CallsLua);
        if (call is not null)
            return new($"{NameReplacement(call)} See {Guide}");
        if (blocker.Text.Contains("jwt_", StringComparison.Ordinal))
            return new($"A service behind forward-auth can verify tokens. See {Guide}");
        return at.Keyword == "use_backend" && ReadsCapturedPayload(blocker, source)
            ? new("If this tells HTTP from another protocol, write use_backend NAME if HTTP, and make the other backend the default.")
            : null;
    }

    /// <summary>For a line that is refused only because a script may change its variable.</summary>
    public static Correction BlameScripts(HaproxySource source) => new(
        "Keep this line. Its variable is translated in a copy of the file without the Lua calls and filters at "
        + $"{string.Join(", ", source.Scripts.Select(line => $"{Path.GetFileName(line.File)}:{line.Line}"))}. "
        + $"That admits the clients that they refuse, so replace them first. See {Guide}");

    private static string NameReplacement(string call) => call switch
    {
        _ when Mentions(call, "auth", "jwt", "login") => "The rule forward-auth queries a login service, such as Authelia, without Lua.",
        _ when Mentions(call, "acme") => "A node obtains certificates by ACME itself, without Lua.",
        _ => "Rewrite it as an entry of ha.scripts, or replace it with rules or forward-auth.",
    };

    private static bool Mentions(string call, params string[] topics) =>
        topics.Any(topic => call.Contains(topic, StringComparison.OrdinalIgnoreCase));

    private static bool ReadsCapturedPayload(Blocker blocker, HaproxySource source) =>
        blocker.Text.Contains("capture.req.hdr", StringComparison.Ordinal)
        && source.Sections.Where(section => section.Lines.Any(blocker.At!.IsOnLineOf)).SelectMany(section => section.Lines)
            .Any(line => line.Words is ["tcp-request", "content", "capture", ..] && line[3].Contains("payload", StringComparison.Ordinal));
}
