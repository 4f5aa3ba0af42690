using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Turns the key <c>script</c> of a site or path into rules.</summary>
internal static class SiteScripts
{
    /// <summary>Returns the rules of the scripts that have a handler for a list, followed by the written ones.</summary>
    /// <param name="key"><c>rules</c> or <c>response-rules</c>.</param>
    public static IEnumerable<ConfigScalar> ListRules(Section section, string key)
    {
        var scripts = section.GetList("script").Where(name => BelongsTo(key, section.Reading.Scripts.GetValueOrDefault(name.Text)?.Script));
        return scripts.Select(name => BlockBuilder.Derive(name, $"script {name.Text}")).Concat(section.GetList(key));
    }

    // A script that is unknown or has neither handler gets a request rule, which reports that.
    private static bool BelongsTo(string key, ScriptSettings? script)
    {
        var handlesResponses = script?.Handlers.Contains(ScriptHandler.OnResponse) == true;
        return key == "rules" ? !handlesResponses || script!.Handlers.Contains(ScriptHandler.OnRequest) : handlesResponses;
    }
}
