using HaActors.Actors.Messages;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>The name under which the live page shows a generated backend.</summary>
/// <param name="Title">The site and path.</param>
internal sealed record LiveBackend(string Name, string Title, string Site)
{
    public static IEnumerable<LiveBackend> From(StatusMessages.ServiceReport service) => service.Backends
        .Where(backend => backend.Title != backend.Name).Select(backend => new LiveBackend(backend.Name, backend.Title, backend.Site));
}
