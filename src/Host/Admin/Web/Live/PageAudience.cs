using HaActors.Actors.Model;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>Selects the texts that a user of the pages may see.</summary>
internal static class PageAudience
{
    public static Audience Of(HttpContext context) =>
        context.User.IsInRole(PageAuthentication.Operator) ? Audience.Operator : Audience.Viewer;
}
