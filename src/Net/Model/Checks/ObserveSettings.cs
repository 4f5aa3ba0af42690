namespace HaActors.Net.Model.Checks;

/// <summary>Which errors in live traffic count against a server (HAProxy <c>observe</c>).</summary>
public enum ObserveLayer
{
    /// <summary>None.</summary>
    None,

    /// <summary>Connections that fail, or that the server resets.</summary>
    Layer4,

    /// <summary>Layer 4 errors, and bad or missing responses in mode http.</summary>
    Layer7,
}

/// <summary>
/// The action when the error limit is reached (HAProxy <c>on-error</c>). Every action also schedules the next probe within fastinter.
/// </summary>
public enum TrafficErrorAction
{
    /// <summary>Only schedules the next probe sooner.</summary>
    FastInter,

    /// <summary>Counts as one failed probe.</summary>
    FailCheck,

    /// <summary>The next failed probe takes the server down.</summary>
    SuddenDeath,

    /// <summary>Takes the server down immediately.</summary>
    MarkDown,
}
