namespace HaActors.Import.Haproxy.Acls;

/// <summary>Where HAProxy's converters differ from those of a node.</summary>
internal static class ConverterImport
{
    /// <summary>True if the converter has no result for some values. HAProxy then skips the later ones.</summary>
    public static bool MayFindNothing(SampleCall converter) => converter.Name is "ip" or "ipmask" or "bool"
        || (converter.Name == "field" && converter[0] is not ("1" or "-1")) || (ListImport.IsMap(converter) && converter[1].Length == 0);

    /// <summary>HAProxy reads the input of <c>iif</c> as a number, whereas a node's <c>iif</c> is true for most texts.</summary>
    public static IEnumerable<SampleCall> ListFor(Sample sample) => sample.Converters.SelectMany((converter, i) =>
    {
        var readsText = converter.Name == "iif" && (i > 0 || sample.Fetch.Name != "ssl_fc");
        return readsText ? [new SampleCall("bool", []), converter] : new[] { converter };
    });
}
