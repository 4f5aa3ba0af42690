using HaActors.Config.Credentials;
using HaActors.Host.Common;

namespace HaActors.Host.Cli;

/// <summary><c>haactors cluster-key</c>: generates the shared secret for a new cluster.</summary>
internal static class ClusterKeyCommand
{
    public const string DefaultFile = "/etc/haactors/cluster.key";

    public static int Run(string file, TextWriter output, TextWriter errors)
    {
        try
        {
            // Never overwrite an existing key file. Each node that loaded the new key would lose contact with those still using the old
            // one.
            using var stream = new FileStream(file, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
            using var writer = new StreamWriter(stream);
            writer.Write(ClusterKey.GenerateFileText());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            errors.WriteLine(File.Exists(file)
                ? $"haactors: {file} already exists: copy it to the cluster's other nodes, or remove it first"
                : $"haactors: cannot write {file}: {e.Message}");
            return ExitStatus.StartFailed;
        }

        output.WriteLine($"Created the cluster key {file}. Copy it to the configuration folder of every node; it takes effect when the "
            + "node next starts.");
        return ExitStatus.Success;
    }
}
