using HaActors.Net.Model;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Responds with 401 unless the request has the password of one of the users (RFC 7617).</summary>
public sealed record BasicAuthAction(UserList Users, string Realm) : LoginAction
{
    public static ActionKeyword Keyword { get; } = new(
        "basic-auth FILE|USERLIST [realm TEXT]",
        "Requires the password of a user in an htpasswd file or in ha.userlists.",
        "basic-auth /etc/haactors/users if { path-beg /admin }",
        Requests,
        call => call.Arguments switch
        {
            [var users] => new BasicAuthAction(call.ReadUsers(users), "Restricted"),
            [var users, "realm", var realm] => new BasicAuthAction(call.ReadUsers(users), ValidateRealm(realm)),
            [_, var word and not "realm", ..] => throw call.UnexpectedWord(word, "realm", "if", "unless"),
            _ => null,
        });

    public override bool AdmitsNobody => Users.Hashes.Count == 0;

    public override LoginKinds LoginKind => LoginKinds.Password;

    private protected override CompiledAction Compile(HttpRule rule, RuleEnvironment environment)
    {
        var challenge = new ReturnAction(401, "text/html", "<!doctype html><title>401 Unauthorized</title><h1>401 Unauthorized</h1>\n")
        {
            Fields = $"Cache-Control: no-cache\r\nWWW-Authenticate: Basic realm=\"{Realm}\", charset=\"UTF-8\"\r\n",
        };
        return new Compiled(Users, new Challenge(401, challenge.Serialize()));
    }

    private static string ValidateRealm(string text) => text.Length <= 200 && !text.Any(c => c is < ' ' or > '~' or '"' or '\\')
        ? text
        : throw new FormatException("realm: must be at most 200 ASCII characters, without double quotes or backslashes");

    private sealed class Compiled(UserList users, Challenge challenge) : CompiledLogin
    {
        public override UserList Users => users;

        public override StageResult LogIn(RequestContext request, RequestContext input, scoped in MessageView view) =>
            request.Client.Connection.Loop.Layers.Get<PasswordChecks>().Authenticate(request, view, users, challenge);

        public override StageResult Reject(RequestContext request) => challenge.Send(request);
    }
}
