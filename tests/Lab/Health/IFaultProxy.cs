namespace HaActors.Lab.Tests.Health;

/// <summary>A proxy on its own port in front of a service. It forwards the service's replies unchanged or injects a fault.</summary>
internal interface IFaultProxy : IDisposable
{
    int Port { get; }

    /// <summary>The behaviour from now on.</summary>
    FaultMode Mode { set; }
}

/// <summary>The behaviour of a fault-injecting proxy.</summary>
internal enum FaultMode
{
    /// <summary>Passes all bytes both ways.</summary>
    Open,

    /// <summary>Forwards one byte per second from the service.</summary>
    Slow,

    /// <summary>Sends an invalid reply instead of the service's reply.</summary>
    Wrong,

    /// <summary>Resets a connection shortly after it is established, or replies with a refusal.</summary>
    Refusing,
}
