using HaActors.Config.Credentials;

namespace HaActors.Config.Nodes;

/// <summary>
/// Reads <c>ha.cluster.key</c>. If that setting is empty, uses the file cluster.key next to the configuration file, if it exists.
/// </summary>
internal static class ClusterKeyReader
{
    public const string DefaultFileName = "cluster.key";

    private const int MaxFileSize = 4096;

    /// <param name="hasTls">
    /// Whether the nodes have CA-issued certificates. The default key file is then ignored, and an explicit key is an error.
    /// </param>
    public static ClusterKey? Read(Section section, bool hasTls)
    {
        var reading = section.Reading;
        var written = section.GetScalar("key");
        if (written is { Text.Length: > 0 } && hasTls)
        {
            reading.Fail(written, "cannot be combined with tls: nodes authenticate with either CA certificates or the cluster key");
            return null;
        }

        var file = written is { Text.Length: > 0 } ? written.Text : Path.Combine(reading.Folder, DefaultFileName);
        if (written is null || (written.Text.Length == 0 && (hasTls || reading.Folder.Length == 0 || !File.Exists(file))))
            return null;
        if (FileEncodings.ReadText(reading, written with { Text = file }, MaxFileSize) is not { } text)
            return null;
        var key = ClusterKey.Parse(file, text);
        if (key is null)
            reading.Fail(written.Path, file, "must be a file created by `haactors cluster-key`", written.Source);
        return key;
    }
}
