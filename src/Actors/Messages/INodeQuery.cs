namespace HaActors.Actors.Messages;

/// <summary>
/// A question or an order for the guardian of a node; node-local. It is always one of the interfaces below, which say who answers: the guardian
/// passes it on by that alone, so that a new one needs no line there.
/// </summary>
public interface INodeQuery : INodeMessage;

/// <summary>Answered from the tables of the cluster, by the admin actor.</summary>
public interface ITableQuery : INodeQuery;

/// <summary>Answered by the planner: who owns a VIP, now and in future.</summary>
public interface IPlannerQuery : INodeQuery;

/// <summary>Answered by this node's traffic supervisor: its open sessions.</summary>
public interface ISessionQuery : INodeQuery;

/// <summary>Changes or reads the operator intent. Answered by the command actor.</summary>
public interface IIntentQuery : INodeQuery;

/// <summary>Answered by who spreads the stick tables.</summary>
public interface IStickQuery : INodeQuery;

/// <summary>Answered by who tells of clients that are over limits.</summary>
public interface ILimitQuery : INodeQuery;

/// <summary>Answered by who bans clients.</summary>
public interface IBanQuery : INodeQuery;

/// <summary>Answered by the event log.</summary>
public interface IEventQuery : INodeQuery;

/// <summary>Answered by who reads this node's counters.</summary>
public interface ICounterQuery : INodeQuery;

/// <summary>Answered by who watches the certificates that this node shows.</summary>
public interface ICertificateQuery : INodeQuery;
