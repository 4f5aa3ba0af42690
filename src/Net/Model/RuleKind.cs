namespace HaActors.Net.Model;

/// <summary>The stage at which a rule runs, which determines its allowed actions and conditions.</summary>
public enum RuleKind
{
    /// <summary>Requests at a frontend.</summary>
    Request,

    /// <summary>Requests at a backend. These rules cannot select another backend.</summary>
    BackendRequest,

    Response,

    /// <summary>Connections in mode tcp.</summary>
    Connection,

    /// <summary>Connections in mode http, before the first request.</summary>
    HttpConnection,
}
