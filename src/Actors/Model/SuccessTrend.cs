namespace HaActors.Actors.Model;

/// <summary>Whether a frontend's recent requests get a status below 400.</summary>
public enum SuccessTrend
{
    /// <summary>There are too few requests, or their results are mixed.</summary>
    Unknown,

    MostSucceed,

    /// <summary>None of the latest requests has succeeded, but they are too few for a conclusion.</summary>
    Unclear,

    NoneSucceed,
}
