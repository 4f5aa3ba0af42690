using System.Collections.Immutable;
using System.Reflection;

namespace HaActors.Net.Traffic.Stats;

/// <summary>A number with a <see cref="CounterAttribute"/>, and its accessors.</summary>
internal sealed record CounterField(CounterAttribute Declaration, Func<object, long> Get, Action<object, long> Set);

/// <summary>The declared counters of a record. Each method changes and returns its first argument, which must be a new copy.</summary>
internal static class CounterTable<T>
    where T : notnull
{
    private static readonly PropertyInfo[] Declared =
        Array.FindAll(typeof(T).GetProperties(), property => property.IsDefined(typeof(CounterAttribute)));

    private static readonly PropertyInfo[] Arrays = Array.FindAll(Declared, property => !property.PropertyType.IsPrimitive);

    public static ImmutableArray<CounterField> Fields { get; } = [.. Declared.Except(Arrays).Select(CreateField)];

    /// <summary>Sets each counter that has a cell to the sum of all loops.</summary>
    /// <param name="first">The offset of the record's counters in a cell.</param>
    public static T Read(T copy, ImmutableArray<CounterCell> cells, int first = 0)
    {
        object result = copy;
        foreach (var field in Fields)
        {
            if (field.Declaration.Cell >= 0)
                field.Set(result, cells.Sum(first + field.Declaration.Cell));
        }

        return (T)result;
    }

    public static T Add(T copy, T older)
    {
        object result = copy;
        foreach (var field in Fields)
        {
            if (field.Declaration.Kind is CounterKind.Total or CounterKind.Gauge)
                field.Set(result, field.Get(result) + field.Get(older));
            else if (field.Declaration.Kind == CounterKind.Peak)
                field.Set(result, Math.Max(field.Get(result), field.Get(older)));
        }

        foreach (var array in Arrays)
            array.SetValue(result, AddItems((ImmutableArray<long>)array.GetValue(result)!, (ImmutableArray<long>)array.GetValue(older)!));
        return (T)result;
    }

    /// <summary>Subtracts the totals that are single numbers.</summary>
    public static T Subtract(T copy, T older)
    {
        foreach (var field in Fields.Where(each => each.Declaration.Kind == CounterKind.Total))
            field.Set(copy, field.Get(copy) - field.Get(older));
        return copy;
    }

    public static T Clear(T copy, Predicate<CounterKind> selects)
    {
        object result = copy;
        foreach (var field in Fields.Where(each => selects(each.Declaration.Kind)))
            field.Set(result, 0);
        return (T)result;
    }

    private static ImmutableArray<long> AddItems(ImmutableArray<long> newer, ImmutableArray<long> older) =>
        newer.IsEmpty ? older : [.. newer.Select((count, i) => count + older.ElementAtOrDefault(i))];

    private static CounterField CreateField(PropertyInfo property)
    {
        var declaration = property.GetCustomAttribute<CounterAttribute>()!;
        if (property.PropertyType == typeof(int))
            return new(declaration, owner => (int)property.GetValue(owner)!, (owner, value) => property.SetValue(owner, (int)value));
        if (typeof(T).IsValueType)
            return new(declaration, owner => (long)property.GetValue(owner)!, (owner, value) => property.SetValue(owner, value));

        // Thousands of servers are read every second, so their numbers are not boxed.
        var get = property.GetMethod!.CreateDelegate<Func<T, long>>();
        var set = property.SetMethod!.CreateDelegate<Action<T, long>>();
        return new(declaration, owner => get((T)owner), (owner, value) => set((T)owner, value));
    }
}
