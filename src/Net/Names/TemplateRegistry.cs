using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Names;

/// <summary>
/// Keeps the address of each server of a server template stable while other addresses are added to or removed from the DNS name. The
/// server's cookie, maintenance state and weight thus keep referring to the same machine. One per process; thread-safe.
/// </summary>
public sealed class TemplateRegistry(TimeProvider time)
{
    // Limits memory use, because templates from peers are stored even if this node's configuration does not have them yet.
    private const int MaxTemplates = 10_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Host, int Size), Template> _templates = [];

    /// <summary>Raised on any thread when an assignment that this node uses has changed.</summary>
    public event Action<TemplateAssignment>? Changed;

    /// <summary>The assignments that this process has used.</summary>
    public ImmutableArray<TemplateAssignment> GetUsedAssignments()
    {
        lock (_lock)
            return [.. _templates.Values.Where(template => !template.Found.IsDefault).Select(template => template.Shared)];
    }

    /// <summary>Adopts an assignment from a peer or from disk, if it supersedes the known one.</summary>
    public void Merge(TemplateAssignment assignment)
    {
        lock (_lock)
        {
            var key = (assignment.Host, assignment.Addresses.Length);
            if (!_templates.TryGetValue(key, out var template))
            {
                if (_templates.Count < MaxTemplates)
                    _templates[key] = new Template(assignment);
                return;
            }

            if (!assignment.Supersedes(template.Shared))
                return;
            template.Shared = assignment;
            if (template.Found.IsDefault)
                return;
            template.Local = assignment.Assign(template.Found, template.Local);
        }

        Changed?.Invoke(assignment);
    }

    /// <summary>The address of one server; null if none is left for it.</summary>
    /// <param name="place">The server's number, from 1 to <paramref name="size"/>.</param>
    /// <param name="found">Returns the name's sorted addresses, as the same array instance until they change.</param>
    internal IPAddress? AddressOf(string host, int place, int size, Func<ImmutableArray<IPAddress>> found)
    {
        TemplateAssignment? changed = null;
        IPAddress? address;
        lock (_lock)
        {
            var template = GetOrAddTemplate(host.ToLowerInvariant(), size);
            // Publish only after the DNS result changes, never after a merge. Otherwise nodes with different name servers would overwrite
            // each other's assignments forever.
            if (found() is var addresses && addresses != template.Found)
                changed = Reassign(template, addresses);
            address = template.Local[place - 1];
        }

        if (changed is not null)
            Changed?.Invoke(changed);
        return address;
    }

    private TemplateAssignment Reassign(Template template, ImmutableArray<IPAddress> found)
    {
        var shared = template.Shared;
        (template.Found, template.Local) = (found, shared.Assign(found, template.Local));
        ImmutableArray<string> addresses = [.. template.Local.Zip(shared.Addresses, (now, before) => now?.ToString() ?? before)];
        if (!addresses.SequenceEqual(shared.Addresses))
            template.Shared = shared with { Addresses = addresses, Version = shared.Version + 1, ChangedUnixMs = Now };
        return template.Shared;
    }

    private Template GetOrAddTemplate(string host, int size)
    {
        if (_templates.TryGetValue((host, size), out var known))
            return known;

        // If a reload changes the number of servers in a template, the remaining servers keep their addresses.
        var former = _templates.Values.Select(each => each.Shared).Where(each => each.Host == host).MaxBy(each => each.ChangedUnixMs);
        var addresses = Enumerable.Range(0, size).Select(i => former?.Addresses.ElementAtOrDefault(i) ?? "");
        return _templates[(host, size)] = new Template(new TemplateAssignment(host, [.. addresses], Now, 0, Now));
    }

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    private sealed class Template(TemplateAssignment shared)
    {
        public TemplateAssignment Shared { get; set; } = shared;

        /// <summary>The result of this node's last lookup; default before the first.</summary>
        public ImmutableArray<IPAddress> Found { get; set; }

        public IPAddress?[] Local { get; set; } = [];
    }
}
