using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Probes;

/// <summary>Runs the configured send and expect steps in order.</summary>
internal sealed class ScriptProbe(CheckSettings check, ScriptProbeSettings script, ProbeTarget server, TimeProvider time)
    : Probe(check, server, time)
{
    private readonly TlsClient? _tls = script.Tls is null ? null : new TlsClient(script.Tls, check, server, time);

    protected override async Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel)
    {
        if (_tls is not null)
            await connection.StartTlsAsync(_tls, cancel).ConfigureAwait(false);
        var reader = new ReplyReader(connection);
        var number = 0;
        foreach (var step in script.Steps)
        {
            number++;
            reader.WatchForStandby(script.StandbyText);
            var title = $"step {number}{DescribeExpected(step)}";
            connection.NoteUnexpected(null);
            reader.OnReceived = line => connection.NoteUnexpected($"{title}: received only \"{line}\"");
            try
            {
                await RunAsync(step, connection, reader, cancel).ConfigureAwait(false);
            }
            catch (ProbeFailure failure)
            {
                // HAProxy counts a reply without the expected content as a layer 7 response error.
                throw new ProbeFailure(failure.Code, $"{title}: {failure.Message}");
            }
        }

        return (ProbeCode.L7OK, $"{number} steps");
    }

    private static async Task RunAsync(ScriptStep step, ProbeConnection connection, ReplyReader reader, CancellationToken cancel)
    {
        switch (step)
        {
            case SendStep send:
                await connection.SendAsync(send.Bytes.AsMemory(), cancel).ConfigureAwait(false);
                break;
            case ExpectStep expect:
                await reader.ReadUntilAsync(expect.Bytes.AsMemory(), cancel).ConfigureAwait(false);
                break;
            case ExpectLineStep expect:
                while (!expect.Pattern.IsMatch(await reader.ReadLineOrRestAsync(cancel).ConfigureAwait(false)))
                {
                }

                break;
            default:
                throw new InvalidOperationException($"no such step: {step.GetType().Name}");
        }
    }

    private static string DescribeExpected(ScriptStep step) => step switch
    {
        ExpectStep expect => $", {expect.Text}",
        ExpectLineStep expect => $", {expect.Pattern}",
        _ => "",
    };
}
