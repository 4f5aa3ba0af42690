using System.Collections.Immutable;
using System.Globalization;

namespace HaActors.Actors.Admin.Haproxy;

/// <summary>Collects the values of one line of HAProxy's statistics by column name. Columns that are not set stay empty.</summary>
internal sealed class HaproxyLineBuilder
{
    private readonly string[] _values = new string[HaproxyColumns.All.Length];

    public HaproxyLineBuilder() => Array.Fill(_values, "");

    public object? this[string column]
    {
        set => _values[HaproxyColumns.IndexOf(column)] = Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";
    }

    public HaproxyLineBuilder With(IEnumerable<(string Column, object Value)> values)
    {
        foreach (var (column, value) in values)
            this[column] = value;
        return this;
    }

    /// <summary>Returns the values in the order of <see cref="HaproxyColumns.All"/>.</summary>
    public ImmutableArray<string> ToLine() => [.. _values];
}
