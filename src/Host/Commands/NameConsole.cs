using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Config.Sites;
using HaActors.Host.ListedNames;
using HaActors.Net.Common;
using HaActors.Net.Model;

namespace HaActors.Host.Commands;

/// <summary>Executes the commands for the listed names of sites. A change applies to all of its names, or to none.</summary>
internal sealed class NameConsole(NodeConsole console)
{
    // The rows must fit into one reply.
    private const int MaxRows = 15_000;

    /// <summary>The backends of the sites whose names the client may see; null for all.</summary>
    public ImmutableHashSet<string>? OnlyBackends { get; init; }

    private NameService Service => console.ListedNames ?? throw new InvalidOperationException("this node serves no listed names");

    private NameCatalog Catalog => Service.CatalogOf(console.Loaded.Settings!.Services);

    /// <summary>Each filter may be empty.</summary>
    public Task<CommandResult> ShowAsync(string name, string site, string state, string output) =>
        console.ExecuteAsync(output, format => Task.FromResult(Show(name, site, state, format)));

    public Task<CommandResult> AddAsync(string site, string[] texts) => ChangeAsync(texts, async names =>
    {
        if (FindList(site) is not { } list)
            return RefuseSite(site);
        site = list.Site.Name;
        foreach (var name in names)
        {
            if (Catalog.FindConflict(site, name) is { } conflict)
                return new CommandResult(false, $"{name} is taken: {conflict}. Nothing was changed.");
        }

        var added = names.Count(name => Catalog.FindLatest(site, name) is not { IsRemoved: false });
        if (added > 0 && Catalog.CountNames(list) + added > NameListSettings.MaxNames)
            return new CommandResult(false, $"{site} would have more than {NameListSettings.MaxNames} listed names. Nothing was changed.");

        // Adding a name again makes all nodes resolve it now.
        var text = added > 0 ? $"Added {NameList.Format(names)} to {site}." : $"{site} already has {NameList.Format(names)}.";
        var reply = list.Acme is null ? text : $"{text} See haactors name show for the certificates.";
        var command = new NameMessages.ChangeNames(site, names, IsRemoval: false, reply);
        var result = await console.ApplyChangeAsync(site, command, Describe("added", names));
        return result.Ok ? result with { Changed = added > 0 } : result;
    });

    public Task<CommandResult> RemoveAsync(string site, string[] texts) => ChangeAsync(texts, async names =>
    {
        site = FindList(site)?.Site.Name ?? site.ToLowerInvariant();
        var claims = names.SelectMany(Catalog.FindClaims).Where(claim => claim.Site == site).ToList();
        if (claims.Find(claim => claim.IsDownloaded) is { } downloaded)
            return new CommandResult(false, $"{downloaded.Name} is listed at {downloaded.Source}; remove it there. Nothing was changed.");
        if (claims.Count == 0 && FindList(site) is null)
            return RefuseSite(site);
        if (claims.Count == 0)
            return new CommandResult(false, $"{site} has not listed {NameList.Format(names)}.") { Changed = false };

        names = [.. claims.Select(claim => claim.Name)];
        var command = new NameMessages.ChangeNames(site, names, true, $"Removed {NameList.Format(names)} from {site}.");
        return await console.ApplyChangeAsync(site, command, Describe("removed", names));
    });

    public Task<CommandResult> AcceptAsync(string site) => console.ExecuteAsync(async () =>
    {
        if (FindList(site) is not { } list)
            return RefuseSite(site);
        var count = Service.AcceptRemovals(Catalog, list);
        if (count == 0)
            return new CommandResult(false, $"The files of {list.Site.Name} on this node hold no removal back.") { Changed = false };
        var command = new NameMessages.ChangeNames(list.Site.Name, [], true, $"Accepted the removal of {count} names.");
        return await console.ApplyChangeAsync(list.Site.Name, command);
    });

    private static CommandResult RefuseSite(string site) =>
        new(false, $"{PrintableText.From(site)}: no site of this name has the key listed-names; add listed-names = [] to the site");

    // Every account may read events, so they do not name the customers.
    private static string Describe(string verb, ImmutableArray<string> names) =>
        $"{verb} {names.Length} listed {(names.Length == 1 ? "name" : "names")}";

    private NameListSettings? FindList(string site) => Catalog.FindList(site.ToLowerInvariant());

    private Task<CommandResult> ChangeAsync(string[] texts, Func<ImmutableArray<string>, Task<CommandResult>> change) =>
        console.ExecuteAsync(async () => Array.Find(texts, text => HostNameText.Parse(text) is null) is { } invalid
            ? new CommandResult(false, $"{PrintableText.From(invalid)}: {HostNameText.Rule}")
            : await change([.. texts.Select(HostNameText.Parse).OfType<string>().Distinct()]));

    private CommandResult Show(string text, string site, string state, RowFormat format)
    {
        var name = HostNameText.Parse(text);
        if (name is null && text.Length > 0)
            return new CommandResult(false, $"{PrintableText.From(text)}: {HostNameText.Rule}");
        if (state.Length > 0 && !NameRow.States.Contains(state))
            return new CommandResult(false, $"-state {PrintableText.From(state)}: must be one of {string.Join(", ", NameRow.States)}");
        if (site.Length > 0 && FindList(site) is null)
            return RefuseSite(site);

        var catalog = Catalog;
        var only = FindList(site)?.Site.Name;
        var rows = Service.ListRows(catalog.Settings, name).FindAll(row => row.Site == (only ?? row.Site)
            && (OnlyBackends is null || (catalog.FindList(row.Site) is { } list && OnlyBackends.Contains(list.Site.Id))));
        if (name is not null && rows.Count == 0)
            return new CommandResult(false, $"{name}: no such listed name");
        rows.RemoveAll(row => state.Length > 0 && row.State != state);
        var warning = rows.Count > MaxRows ? $"Only the first {MaxRows} of {rows.Count} names are shown. Select a site or a state." : null;
        return Rows.ToResult([.. rows.Take(MaxRows)], format) with { Warning = warning };
    }
}
