using HaActors.Net.Model;
using HaActors.Net.Passwords;

namespace HaActors.Config.Routing;

/// <summary>Parses the authentication actions. Each method returns null if the arguments do not match the action's syntax.</summary>
internal static class AuthActions
{
    public static HttpAction? ParseBasicAuth(ActionSyntax call) => call.Arguments switch
    {
        [var users] => new HttpAction.BasicAuth(FindUserList(call, users), "Restricted"),
        [var users, "realm", var realm] => new HttpAction.BasicAuth(FindUserList(call, users), ValidateRealm(realm)),
        [_, var word and not "realm", ..] => throw RuleErrors.UnexpectedWord(word, "realm", "if", "unless"),
        _ => null,
    };

    public static HttpAction? ParseForwardAuth(ActionSyntax call) => call.Arguments switch
    {
        [var backend, var target] => new HttpAction.ForwardAuth(backend, ValidateTarget(target), []),
        [var backend, var target, "copy", .. { Length: > 0 } headers] => new HttpAction.ForwardAuth(
            backend,
            ValidateTarget(target),
            [.. headers.Select(name => ActionSyntax.ValidateHeader(name, allowsHost: false)).Distinct(StringComparer.OrdinalIgnoreCase)]),
        [_, _, var word and not "copy", ..] => throw RuleErrors.UnexpectedWord(word, "copy", "if", "unless"),
        _ => null,
    };

    /// <exception cref="FormatException">The name is neither a list nor a valid file.</exception>
    public static UserList FindUserList(ActionSyntax call, string name)
    {
        if (!PasswordHash.IsAvailable)
            throw new FormatException("basic-auth: libcrypt.so.1 is not installed");
        if (name.StartsWith('/'))
            return UserListReader.ReadFile(name, call.OnFile);
        return call.UserLists.GetValueOrDefault(name) ?? throw new FormatException(
            $"{name}: must be a name in ha.userlists or the absolute path of a file{RuleErrors.SuggestKeyword(name, call.UserLists.Keys)}");
    }

    private static string ValidateRealm(string text) => text.Length <= 200 && !text.Any(c => c is < ' ' or > '~' or '"' or '\\')
        ? text
        : throw new FormatException("realm: must be at most 200 ASCII characters, without double quotes or backslashes");

    private static string ValidateTarget(string text) =>
        text.StartsWith('/') && !text.Any(c => c is <= ' ' or > '~' or '#') && !text.Contains("%[")
            ? text
            : throw new FormatException($"{text}: must be a path that starts with a slash, without spaces or variables");
}
