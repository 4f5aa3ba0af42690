using HaActors.Net.Common;

namespace HaActors.Actors.Serving;

/// <summary>Finds the path that fails most often, for the text of a finding. No rule reads it. Times are in seconds.</summary>
internal sealed class WorstPath
{
    private const int MaxPaths = 32, HalfLifeSeconds = 120;

    // A path that is requested only once or twice may contain a token.
    private const int MinFailures = 3;

    private Dictionary<string, long> _paths = [];
    private long _halvedAt;

    /// <summary>The method and the path; null if no path stands out.</summary>
    public string? Text { get; private set; }

    /// <param name="request">The method and path of a failed request, of which the worker samples a few each second.</param>
    public void Add(string request, long now)
    {
        var halvings = (int)Math.Min((now - _halvedAt) / HalfLifeSeconds, 63);
        if (halvings > 0 || _paths.Count >= 2 * MaxPaths)
        {
            _paths = _paths.OrderByDescending(each => each.Value).Take(MaxPaths)
                .ToDictionary(each => each.Key, each => each.Value >> halvings);
            _halvedAt = halvings > 0 ? now : _halvedAt;
        }

        _paths[request] = _paths.GetValueOrDefault(request) + 1;
        var worst = _paths.MaxBy(each => each.Value);
        Text = worst.Value >= MinFailures ? PrintableText.From(worst.Key) : null;
    }
}
