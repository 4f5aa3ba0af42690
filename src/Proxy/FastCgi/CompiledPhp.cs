using System.Text;
using HaActors.Net.Model;

namespace HaActors.Proxy.FastCgi;

/// <summary>A backend's <see cref="PhpSettings"/> as bytes.</summary>
/// <param name="prefix">See <see cref="RouteSettings.StrippedPrefix"/>.</param>
internal sealed class CompiledPhp(PhpSettings settings, string prefix)
{
    public int MaxBufferedBody { get; } = settings.MaxBufferedBody;

    /// <summary>Null if the servers see the folder under the node's path.</summary>
    public byte[]? Root { get; } = settings.Root.Length == 0 ? null : Encoding.UTF8.GetBytes(settings.Root.TrimEnd('/'));

    public byte[] Prefix { get; } = Encoding.UTF8.GetBytes(prefix);

    public (byte[] Name, byte[] Value)[] Variables { get; } =
        [.. settings.Variables.Select(each => (Encoding.UTF8.GetBytes(each.Name), Encoding.UTF8.GetBytes(each.Value)))];

    /// <summary>The bytes that the prefix and the variables add to a request at most.</summary>
    public int Size { get; } = (2 * Encoding.UTF8.GetByteCount(prefix))
        + settings.Variables.Sum(each => Encoding.UTF8.GetByteCount(each.Name + each.Value) + (2 * sizeof(int)));
}
