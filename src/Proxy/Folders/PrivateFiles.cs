using HaActors.Net.Folders;
using HaActors.Net.Htaccess;
using HaActors.Net.Model;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Folders;

/// <summary>Decides which files and scripts of a PHP application a request may have. An open file costs no allocation.</summary>
internal static class PrivateFiles
{
    public const string HiddenReason =
        "The name is that of a backup, dump, database, log or key. To serve the file, add its name to unhide.";

    /// <summary>True for a backup, dump, database, log or private key in an application, unless <c>unhide</c> names it.</summary>
    public static bool IsHidden(StaticFolder folder, ReadOnlySpan<char> name) =>
        folder.ApplicationRoot.Length > 0 && HiddenNames.IsPrivateData(name) && !HiddenNames.IsListed(folder, name);

    /// <summary>True if the site's own login or <c>allow</c> takes the place of the refusals of .htaccess files.</summary>
    public static bool HasOwnGuard(RequestContext request) =>
        request.HasLogin
        || (request.Paths.Selected is null ? request.BackendRules!.HasAllowList : request.Paths.HasGuard(GuardKinds.Allow));

    /// <summary>Returns null unless an .htaccess refuses the request.</summary>
    public static ClientRefusal? FindRefusal(RequestContext request, StaticFile file)
    {
        if (file.Verdict is not { } verdict || HasOwnGuard(request))
            return null;
        request.IsPrivate |= verdict.IsPrivate && request.Client.Visitor is not null;
        var source = request.Client.Source;
        return verdict.FindRefusal(source.AddressBytes, FileResponder.IsRead(request));
    }

    /// <summary>Returns why a script may not run, or null.</summary>
    public static string? FindScriptRefusal(RequestContext request, StaticFile file, PhpScript script)
    {
        var rules = request.BackendRules!;
        if (!rules.Php!.Lists(script.Path))
            return $"To run {script.Path}, add it to php-scripts.";
        if (file.Verdict?.Source is not { } verdict)
            return null;
        if (verdict.PhpOffIn.Length > 0)
            return $"{verdict.PhpOffIn} turns PHP off for {script.Path}.";
        if (!verdict.IsUpload || rules.Php.ListsUpload(script.Path))
            return null;
        return request.Site?.Scripts.RunsUpload(rules.StrippedPrefix, file.OwnPath) == true
            ? null
            : $"{script.Path} is in a folder uploads. If it is no visitor's file, haactors check prints the line that lets it run.";
    }
}
