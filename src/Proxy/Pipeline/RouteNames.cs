namespace HaActors.Proxy.Pipeline;

/// <summary>Lets any action of a site's rules name one of its routes.</summary>
internal static class RouteNames
{
    /// <summary>The first name that is not empty wins. An unknown name selects the servers of the site or path.</summary>
    public static void Select(RequestContext request, scoped ReadOnlySpan<byte> name)
    {
        if (name.IsEmpty || request.Paths.HasRouteName)
            return;
        request.Paths.HasRouteName = true;
        request.Paths.NamedRoute = request.BackendRules?.Routes?.Find(name);
    }
}
