using System.Text;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;
using HaActors.Net.Passwords;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>Imports <c>http-request auth</c> for users with hashed passwords, which only the <c>basic-auth</c> action can verify.</summary>
internal static class BasicAuthImport
{
    /// <summary>
    /// Converts an <c>auth</c> rule. Returns null unless its condition refers to exactly one set of users and never matches a request that
    /// is logged in as one of them.
    /// </summary>
    /// <param name="backend">The backend's name; empty for a frontend.</param>
    public static (ImportedAction Action, Formula When)? TryRead(
        Statement line, HaproxySection section, FrontendFacts facts, string backend)
    {
        var (action, condition) = SectionRuleImport.SplitCondition(line.WordsFrom(1));
        var lists = new Dictionary<string, ImportedUser[]>();
        if (action is not (["auth"] or ["auth", "realm", _]) || Assuming(Formula.True) != Formula.False || lists.Count != 1)
            return null;
        var (name, users) = lists.Single();
        if (!PasswordHash.IsAvailable || !users.All(CanVerify) || Assuming(Formula.False) is not { IsExact: true } when)
            return null;
        var list = facts.WriteUserlist(
            name, users.Select(user => $"{user.Name}:{(user.Password is { } text ? PasswordHash.Create(text) : user.Hash)}"));
        var realm = RuleText.Quote(action is [_, _, var given] ? given : section.Name);
        return (new ImportedAction(ActionKind.Guard, $"basic-auth {list} realm {realm}"), when);

        Formula Assuming(Formula isLoggedIn) => new SectionAcls(section, new AclCriterionImport(facts, backend, isResponse: false)
        {
            IsGuard = true,
            HashedLogin = (key, members) =>
            {
                lists[key] = members;
                return isLoggedIn;
            },
        }).ParseIfOrUnless(condition, line);
    }

    // True if the user's password can be verified. A plain-text password is limited to the 511 bytes that crypt(3) accepts.
    private static bool CanVerify(ImportedUser user) =>
        user.Password is { } text
            ? Encoding.UTF8.GetByteCount(text) < 512 && !text.Contains('\0')
            // HAProxy admits no user with Apache's hash.
            : PasswordHash.IsSupported(user.Hash) && !PasswordHash.IsApacheMd5(user.Hash);
}
