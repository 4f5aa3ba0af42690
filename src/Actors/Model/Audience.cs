namespace HaActors.Actors.Model;

/// <summary>
/// The readers of a status text. Findings, incidents and failures keep what only some may see in fields of their own, which are added for
/// those readers. No text is filtered afterwards.
/// </summary>
public enum Audience
{
    /// <summary>A visitor or read-only login of the pages, or a client of pbm on another machine that may read only the state.</summary>
    Viewer,

    /// <summary>A token that may read only the state. It also sees who has issued a command, and the rules of limits.</summary>
    Token,

    /// <summary>Also sees what clients have requested, and the entries of files.</summary>
    Operator,
}
