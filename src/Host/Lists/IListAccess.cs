using System.Net;
using HaActors.Net.Model;

namespace HaActors.Host.Lists;

/// <summary>Gives other threads access to the <see cref="RuntimeLists"/>.</summary>
internal interface IListAccess
{
    /// <inheritdoc cref="RuntimeLists.HasChanges"/>
    bool HasChanges { get; }

    /// <summary>Runs a job between the changes of the configuration. The worker has its effect when the task completes.</summary>
    Task<T> RunAsync<T>(Func<RuntimeLists, T> job);
}

/// <summary>What the lists need from the rest of the node. The functions are called on the thread of the lists.</summary>
internal sealed record ListOptions
{
    /// <summary>True while scripts can change lists. The node then keeps each file as the configuration has loaded it.</summary>
    public Func<bool> KeepsContent { get; init; } = () => false;

    /// <summary>Returns the operator's path for the copy of a revision.</summary>
    public Func<string, string> OriginalOf { get; init; } = file => file;

    /// <summary>Returns the lines of a downloaded list, as the same instance until they change. Null without a copy.</summary>
    public Func<ListDownload, byte[]?> ReadCopy { get; init; } = _ => null;

    /// <summary>Returns the addresses of the nodes and the VIPs, which no downloaded list may block.</summary>
    public Func<IEnumerable<IPAddress>> ListNodes { get; init; } = () => [];

    /// <summary>Receives the names of all lists that differ from their files, whenever that set changes.</summary>
    public Action<IReadOnlyList<string>> Report { get; init; } = _ => { };
}

/// <summary>A change of a list was refused. The message is for the operator.</summary>
internal sealed class ListException(string message) : Exception(message)
{
    /// <summary>True if HAProxy rejects the entry too.</summary>
    public bool IsMalformed { get; init; }
}
