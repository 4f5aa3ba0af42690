using System.Text;

namespace HaActors.PbmProtocol;

/// <summary>The socket files at which commands look for the local node.</summary>
public static class SocketFiles
{
    /// <summary>The default of <c>ha.admin.pbm.socket</c>.</summary>
    public const string OfSystem = "/run/haactors/pbm.sock";

    // The size of sun_path in unix(7), without the terminating zero.
    private const int MaxLength = 107;

    /// <summary>For a <c>haactors proxy</c> that may not create <see cref="OfSystem"/>. Null if the account has no folder.</summary>
    public static string? OfUser => Find("XDG_RUNTIME_DIR", "haactors/pbm.sock") ?? Find("HOME", ".cache/haactors/pbm.sock");

    private static string? Find(string variable, string name) =>
        Environment.GetEnvironmentVariable(variable) is ['/', ..] folder && Path.Combine(folder, name) is var file
        && Encoding.UTF8.GetByteCount(file) <= MaxLength
            ? file
            : null;
}
