using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Probes;

/// <summary>Queries a server's agent once. The reply line becomes the result detail.</summary>
internal sealed class AgentProbe(CheckSettings check, AgentSettings agent, ProbeTarget server, TimeProvider time)
    : Probe(
        check,
        server with
        {
            Host = agent.Host ?? server.Host,
            Lookup = agent.Host ?? server.Lookup,
            Port = agent.Port,
            SendProxy = ProxyHeader.None,
        },
        time)
{
    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (agent.Send.Length > 0)
            await connection.SendAsync(Encoding.UTF8.GetBytes(agent.Send), cancel).ConfigureAwait(false);
        // Read a line or up to the end of the stream, because HAProxy agents may close without a line break.
        var line = await new ReplyReader(connection).ReadLineOrRestAsync(cancel).ConfigureAwait(false);
        return (ProbeCode.L7OK, ProbeText.ToPrintable(line.Trim()));
    }
}
