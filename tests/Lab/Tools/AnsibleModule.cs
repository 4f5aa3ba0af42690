using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Tools;

/// <summary>Runs Ansible's <c>community.general.haproxy</c> for the backend app.</summary>
internal static class AnsibleModule
{
    /// <summary>Returns when the task has succeeded.</summary>
    public static void Run(string host, string socket, string arguments)
    {
        var (status, output, error) = Shell.TryWithin(
            Poll.DefaultTimeout * 2, "ip", "netns", "exec", LabNetwork.NamespaceOf(host), "env", $"HOME={LabNetwork.StateFolder}",
            $"ANSIBLE_REMOTE_TMP={LabNetwork.StateFolder}", "LC_ALL=C.UTF-8", "sh", "-c", "ansible \"$@\" </dev/null", "sh", "localhost",
            "-m", "community.general.haproxy", "-a", $"socket={socket} backend=app wait=true wait_interval=1 wait_retries=100 {arguments}");
        Assert.True(status == 0, output + error);
    }
}
