namespace HaActors.Import.Haproxy.Acls;

/// <summary>Where HAProxy's converters differ from those of a node.</summary>
internal static class ConverterImport
{
    /// <summary>Precedes <c>map_ip</c>. HAProxy finds nothing for a text that is not an address, not even the map's default.</summary>
    public static SampleCall ToAddress { get; } = new("ipmask", ["32", "128"]);

    /// <summary>True if the converter has no result for some values. HAProxy then skips the later ones.</summary>
    public static bool MayFindNothing(SampleCall converter) => converter.Name is "ip" or "ipmask" or "bool" or "word"
        || (converter.Name == "field" && converter[0] is not ("1" or "-1")) || (ListImport.IsMap(converter) && converter[1].Length == 0);

    /// <summary>
    /// HAProxy reads the input of <c>iif</c> as a number, whereas a node's <c>iif</c> is true for most texts. A node's missing
    /// <c>word</c> is empty, unless <c>if_found</c> follows.
    /// </summary>
    /// <param name="version">HAProxy's; null for a current one.</param>
    public static IEnumerable<SampleCall> ListFor(Sample sample, Version? version = null) => sample.Converters.SelectMany((converter, i) =>
    {
        if (converter.Name == "word" && !HasEmptyWords(version))
            return [converter, new SampleCall("if_found", [])];
        if (converter.Name == "map_ip" && !(sample with { Converters = sample.Converters[..i] }).IsAddress)
            return [ToAddress, converter];
        var readsText = converter.Name == "iif" && (i > 0 || sample.Fetch.Name != "ssl_fc");
        return readsText ? [new SampleCall("bool", []), converter] : new[] { converter };
    });

    /// <summary>Since 2.9, and in the releases that got this change as a backport, a missing word is no value.</summary>
    private static bool HasEmptyWords(Version? version) => version switch
    {
        null => false,
        { Major: 2, Minor: 2 } => version.Build < 32,
        { Major: 2, Minor: 4 } => version.Build < 25,
        { Major: 2, Minor: 6 } => version.Build < 16,
        _ => version < new Version(2, 8, 5),
    };
}
