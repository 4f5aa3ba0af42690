using HaActors.Import.Haproxy.Acls;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Imports the server option <c>redir</c>, which redirects the GET and HEAD requests that are assigned to a server (HAProxy manual,
/// section 5.2). Rules run before a server is assigned, so all servers must have the same prefix.
/// </summary>
internal static class ServerRedirectImport
{
    /// <param name="backend">The backend's imported name.</param>
    public static ImportedRule CreateRule(string prefix, string backend, Statement at) => new(
        $"redirect prefix {RuleText.Quote(prefix == "/" ? "" : prefix.Replace("%", "%%"))}",
        Formula.And(
            Formula.AclTest.Create("", [new AclLine("method", false, ["GET", "HEAD"])], at),
            Formula.Not(Formula.AclTest.Create("", [new AclLine($"nbsrv({backend}) lt 1", false, [])], at))),
        at);
}
