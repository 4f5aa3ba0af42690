namespace HaActors.Host.Preflight;

/// <summary>The shell commands that retire the units of keepalived and HAProxy, and bring them back.</summary>
internal static class ReplacedUnits
{
    /// <summary>A hook can still start a unit that is only disabled. One whose file is in /etc/systemd/system cannot be masked.</summary>
    public static string FormatRetire(string units) => $"systemctl disable --now {units} && (systemctl mask {units} || true)";

    public static string FormatRestore(string units) => $"systemctl unmask {units} && systemctl enable --now {units}";
}
