using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Model;

namespace HaActors.Proxy.FastCgi;

/// <summary>A backend's <see cref="PhpSettings"/> as bytes.</summary>
/// <param name="folder">The configured root on the node; empty for a server that runs one program.</param>
/// <param name="prefix">See <see cref="RouteSettings.StrippedPrefix"/>.</param>
internal sealed class CompiledPhp(PhpSettings settings, string folder, string prefix)
{
    private const string DeploymentLink = "/current/";

    private readonly Regex? _scripts = settings.Scripts.Length == 0 ? null : new Regex(settings.Scripts);
    private readonly Regex? _uploads = settings.UploadScripts.Length == 0 ? null : new Regex(settings.UploadScripts);
    private readonly byte[]? _root = settings.Root.Length == 0 ? null : Encoding.UTF8.GetBytes(settings.Root.TrimEnd('/'));
    private readonly (byte[] Own, byte[] Theirs)? _deployment = FindDeployment($"{folder.TrimEnd('/')}/", $"{settings.Root.TrimEnd('/')}/");

    // The last result of MapRoot, which changes only with a deployment.
    private (byte[] Resolved, byte[] Mapped) _last = ([], []);

    public int MaxBufferedBody { get; } = settings.MaxBufferedBody;

    /// <summary>True if the variables name the program, so that the whole path is its PATH_INFO.</summary>
    public bool RunsOneProgram { get; } = folder.Length == 0;

    public byte[] Prefix { get; } = Encoding.UTF8.GetBytes(prefix);

    public (byte[] Name, byte[] Value)[] Variables { get; } =
        [.. settings.Variables.Select(each => (Encoding.UTF8.GetBytes(each.Name), Encoding.UTF8.GetBytes(each.Value)))];

    /// <summary>The bytes that the prefix and the variables add to a request at most.</summary>
    public int Size { get; } = (2 * Encoding.UTF8.GetByteCount(prefix))
        + settings.Variables.Sum(each => Encoding.UTF8.GetByteCount(each.Name + each.Value) + (2 * sizeof(int)));

    /// <summary>True if a variable must be left out for the written one. PHP uses the last value, but fcgiwrap the first.</summary>
    public bool Replaces(ReadOnlySpan<byte> name)
    {
        foreach (var variable in RunsOneProgram ? Variables : [])
        {
            if (name.SequenceEqual(variable.Name))
                return true;
        }

        return false;
    }

    /// <summary>True if <c>php-scripts</c> lets a script run.</summary>
    /// <param name="script">Its path below the root, with a leading slash.</param>
    public bool Lists(string script) => _scripts?.IsMatch(script) != false;

    /// <summary>Like <see cref="Lists"/>, for a script in a folder named uploads.</summary>
    public bool ListsUpload(string script) => _uploads?.IsMatch(script) == true;

    /// <summary>Returns the root as the servers see it. PHP caches the target of a link, so it must get the path of the release.</summary>
    /// <param name="resolved">The root on the node, with its links resolved.</param>
    public byte[] MapRoot(byte[] resolved)
    {
        if (_deployment is not var (own, theirs) || !resolved.AsSpan().StartsWith(own))
            return _root ?? resolved;
        if (!resolved.AsSpan().SequenceEqual(_last.Resolved))
            _last = (resolved, [.. theirs, .. resolved.AsSpan(own.Length)]);
        return _last.Mapped;
    }

    /// <summary>Returns the folder around the link as both sides see it, if both paths lead through that link. Otherwise null.</summary>
    private static (byte[] Own, byte[] Theirs)? FindDeployment(string own, string theirs)
    {
        var link = own.LastIndexOf(DeploymentLink, StringComparison.Ordinal);
        if (link < 0 || !theirs.EndsWith(own[link..], StringComparison.Ordinal))
            return null;
        var rest = own.Length - link - 1;
        return (Encoding.UTF8.GetBytes(own[..^rest]), Encoding.UTF8.GetBytes(theirs[..^rest]));
    }
}
