using HaActors.Actors.Model;

namespace HaActors.Actors.Messages;

/// <summary>
/// A node-local query or command for the guardian. Each query implements one of the interfaces below, which identifies its handler. The
/// guardian routes by that interface alone, so a new query needs no change in the guardian.
/// </summary>
public interface INodeQuery : INodeMessage;

/// <summary>Marks a query that only the worker can answer, so that it fails instead of waiting for a silent one.</summary>
public interface INeedsWorker;

/// <summary>Handled by the admin actor, from the cluster tables.</summary>
public interface ITableQuery : INodeQuery;

/// <summary>A query about current or future VIP owners, handled by the planner.</summary>
public interface IPlannerQuery : INodeQuery;

/// <summary>A query or command for this node's open sessions, handled by the traffic supervisor.</summary>
public interface ISessionQuery : INodeQuery;

/// <summary>Changes or reads the state set by operator commands, such as drains and pins. Handled by the command actor.</summary>
public interface IIntentQuery : INodeQuery;

/// <summary>Handled by the stick table actor.</summary>
public interface IStickQuery : INodeQuery;

/// <summary>Handled by the discovery actor.</summary>
public interface IDiscoveryQuery : INodeQuery;

/// <summary>Handled by the limit actor.</summary>
public interface ILimitQuery : INodeQuery;

/// <summary>Handled by the ban actor.</summary>
public interface IBanQuery : INodeQuery;

/// <summary>Handled by the purge actor.</summary>
public interface IPurgeQuery : INodeQuery;

/// <summary>Handled by the diagnosis actor.</summary>
public interface IDiagnosisQuery : INodeQuery;

/// <summary>Handled by the canary actor.</summary>
public interface ICanaryQuery : INodeQuery;

/// <summary>Handled by the event log.</summary>
public interface IEventQuery : INodeQuery;

/// <summary>Handled by the counters actor.</summary>
public interface ICounterQuery : INodeQuery;

/// <summary>Handled by the certificate actor.</summary>
public interface ICertificateQuery : INodeQuery;

/// <summary>A request that concerns ACME orders.</summary>
public interface IAcmeQuery : INodeQuery;

/// <summary>Handled by the actor of the listed names.</summary>
public interface INameQuery : INodeQuery;

/// <summary>Handled by the barrier actor.</summary>
public interface IBarrierQuery : INodeQuery;

/// <summary>Handled by the alert actor.</summary>
public interface IAlertQuery : INodeQuery;

/// <summary>Handled by the mailbox actor.</summary>
public interface IMailboxQuery : INodeQuery;

/// <summary>Handled by the incident actor.</summary>
public interface IIncidentQuery : INodeQuery;
