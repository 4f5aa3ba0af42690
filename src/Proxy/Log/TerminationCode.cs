using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Log;

/// <summary>HAProxy's two-character termination state (configuration.txt, section 8.5): why a session ended, and in which phase.</summary>
internal static class TerminationCode
{
    public static string Format(SessionOutcome outcome, SessionPhase phase) => Texts[(int)outcome * Phases + (int)phase];

    private const int Phases = 6;

    private static readonly string[] Texts =
    [
        .. from outcome in Enum.GetValues<SessionOutcome>()
           from phase in Enum.GetValues<SessionPhase>()
           select $"{GetCauseCharacter(outcome)}{GetPhaseCharacter(outcome, phase)}",
    ];

    private static char GetCauseCharacter(SessionOutcome outcome) => outcome switch
    {
        SessionOutcome.ClientClosed or SessionOutcome.ServerClosed => '-',
        SessionOutcome.ClientReset => 'C',
        SessionOutcome.ClientTimeout => 'c',
        SessionOutcome.ServerReset or SessionOutcome.ConnectFailed or SessionOutcome.NoServer or SessionOutcome.ServerHandshakeFailed =>
            'S',
        SessionOutcome.ServerTimeout or SessionOutcome.ConnectTimeout or SessionOutcome.QueueTimeout => 's',
        SessionOutcome.NoResources or SessionOutcome.Evicted or SessionOutcome.OverBudget => 'R',
        SessionOutcome.Killed => 'K',
        SessionOutcome.ServerDown => 'D',
        SessionOutcome.BadHeader or SessionOutcome.HandshakeFailed or SessionOutcome.BadRequest or SessionOutcome.BadResponse => 'P',
        SessionOutcome.HeadersTooLarge => 'P',
        SessionOutcome.RequestTimeout => 'c',
        _ => 'I',
    };

    // HAProxy assigns every failure to get a server to the connect phase, even when there is no server.
    private static char GetPhaseCharacter(SessionOutcome outcome, SessionPhase phase) => outcome switch
    {
        SessionOutcome.ClientClosed or SessionOutcome.ServerClosed => '-',
        SessionOutcome.ConnectFailed or SessionOutcome.ConnectTimeout or SessionOutcome.NoServer or SessionOutcome.ServerHandshakeFailed =>
            'C',
        SessionOutcome.QueueTimeout => 'Q',
        _ => phase switch
        {
            SessionPhase.Request => 'R',
            SessionPhase.Queue => 'Q',
            SessionPhase.Connect => 'C',
            SessionPhase.Response => 'H',
            SessionPhase.Last => 'L',
            _ => 'D',
        },
    };
}
