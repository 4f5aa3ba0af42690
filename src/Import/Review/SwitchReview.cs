using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tls;

namespace HaActors.Import.Review;

/// <summary>Collects the reasons not to switch to a translation.</summary>
internal sealed class SwitchReview
{
    private const string PeerFiles = "the other machine's files";

    private readonly Translation _translation;

    /// <param name="now">UTC.</param>
    public SwitchReview(Translation translation, DateTime now)
    {
        _translation = translation;
        Blockers =
        [
            .. translation.Warnings.Blockers.Select(blocker => CorrectionTemplates.Complete(blocker, translation)),
            .. ProgramReview.FindBlockers(translation.Values, translation.Options.Services).Values.DistinctBy(blocker => blocker.Text),
            .. FindExpiredCertificates(now),
        ];
        if (translation.Peer is { } peer)
            Compare(peer);
    }

    public List<Blocker> Blockers { get; }

    /// <summary>The differences from the other machine that are not blockers.</summary>
    public List<string> MinorDifferences { get; } = [];

    public bool PassesStrict => Blockers.Count + _translation.Warnings.Count(WarningGrade.ChangesBehaviour) == 0;

    private void Compare(Translation peer)
    {
        var addresses = _translation.Interfaces.ByName.Values.SelectMany(prefixes => prefixes, (_, prefix) => prefix.Address).ToHashSet();
        var comparison = new MeaningComparison(peer.Values, _translation.Values, addresses.Contains);
        var isHarmful = comparison.FindDifferences().ToLookup(difference => difference.IsHarmful);
        var review = new OldSideReview(peer, comparison, PeerFiles, "--peer-haproxy");
        Blockers.AddRange(review.ListUntranslated().ExceptBy(_translation.Warnings.Blockers.Select(own => own.Text), other => other.Text));
        Blockers.AddRange(review.ToBlockers(isHarmful[true]));
        MinorDifferences.AddRange(isHarmful[false].Select(difference => difference.Describe(PeerFiles)));
    }

    private IEnumerable<Blocker> FindExpiredCertificates(DateTime now)
    {
        var reader = new HaConfigReader(Interfaces.None, "import") { IsOffline = true };
        if (reader.ReadText(_translation.Text + ImportSanitizer.PlaceholderNode).Settings?.Services is not { } settings)
            return [];

        var unused = settings.Frontends.Where(frontend => frontend.Tls is { Certificates.IsEmpty: false })
            .SelectMany(frontend => new CertificateSelection(frontend.Tls!.Certificates).Unused, (of, each) => (of.Name, each.ChainFile))
            .ToHashSet();
        return CertificateExpiry.ListAll(settings)
            .Where(each => each.Time <= now && File.Exists(each.ChainFile) && !unused.Contains((each.Subject, each.ChainFile)))
            .DistinctBy(each => each.ChainFile)
            .Select(each => new Blocker(
                $"{each.Key}: {(each with { Renewal = "it would be rejected." }).GetWarning(now)}",
                new Correction("Renew it, or copy a valid one:", $"scp OTHER-MACHINE:{each.ChainFile} {each.ChainFile}")));
    }
}
