using System.Text;
using HaActors.Config.Credentials;
using HaActors.Host.State;
using HaActors.Net.Model;

namespace HaActors.Host.Cli.Setup;

/// <summary>Appends lines to an operator's file. Disposing of it undoes the change, unless <see cref="Keep"/> was called.</summary>
internal sealed class FileExtension(string file) : IDisposable
{
    private readonly long _length = File.ReadAllBytes(file).Length;
    private string? _key;
    private bool _isPending;

    /// <summary>Formats a VIP with a name that the configuration does not use yet.</summary>
    /// <param name="id">Null for the default id.</param>
    public static string FormatVip(IEnumerable<string> addresses, NodeConfiguration current, byte? id = null)
    {
        var names = Enumerable.Range(2, current.Vips.Length).Select(number => $"main{number}").Prepend("main");
        var path = $"ha.vips.{names.Except(current.Vips.Select(vip => vip.Name)).First()}";
        var list = $"addresses = [{ServiceBlocks.FormatList(addresses)}]";
        return id is null ? $"{path}.{list}" : $"{path} {{ id = {id}, {list} }}";
    }

    public void Append(IReadOnlyList<string> lines)
    {
        if (lines.Count == 0)
            return;
        using var writer = File.AppendText(file);
        _isPending = true;
        writer.Write($"\n{string.Join('\n', lines)}\n");
    }

    /// <summary>Creates cluster.key beside the file, unless it exists.</summary>
    /// <param name="stateFolder">Its owner gets the key. Empty for this account.</param>
    public void CreateKey(string stateFolder = "")
    {
        var key = Path.Combine(Path.GetDirectoryName(Path.GetFullPath(file))!, "cluster.key");
        if (File.Exists(key))
            return;
        NodeAccountFile.Write(key, Encoding.UTF8.GetBytes(ClusterKey.GenerateFileText()), stateFolder);
        _key = key;
    }

    public void Keep()
    {
        _isPending = false;
        _key = null;
    }

    public void Dispose()
    {
        if (_isPending)
        {
            using var stream = File.OpenWrite(file);
            stream.SetLength(_length);
        }

        if (_key is not null)
            File.Delete(_key);
    }
}
