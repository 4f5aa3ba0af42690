using HaActors.Net.Model.Vips;

namespace HaActors.Config.Nodes;

/// <summary>Reads <c>ha.placement</c>.</summary>
internal static class PlacementReader
{
    public static PlacementSettings Read(Section section)
    {
        var settings = new PlacementSettings
        {
            HoldDown = section.GetDuration("hold-down", TimeSpan.Zero, TimeSpan.FromMinutes(1)),
            MaxMoves = section.GetInt("max-moves", 1, 10_000),
            MoveInterval = section.GetDuration("move-interval", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1)),
            ReturnHome = section.GetBool("return-home"),
            FlapThreshold = section.GetInt("flap-threshold", 0, 100),
            FlapHalfLife = section.GetDuration("flap-half-life", TimeSpan.FromSeconds(1), TimeSpan.FromDays(1)),
        };
        section.RejectUnknownKeys();
        return settings;
    }
}
