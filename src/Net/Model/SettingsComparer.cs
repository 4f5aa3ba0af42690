using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace HaActors.Net.Model;

/// <summary>
/// Compares settings by value, including their lists, which records compare by reference. It reads all fields, so a new property needs no
/// code. An instance remembers the long lists that it has found equal, because many entries may share one. Not thread-safe.
/// </summary>
public sealed class SettingsComparer
{
    private const int MinRememberedLength = 64;
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]?> Fields = [];

    private readonly HashSet<(Array, Array)> _equalLists = [];

    public bool AreEqual(object? first, object? second)
    {
        if (ReferenceEquals(first, second))
            return true;
        if (first is null || second is null || first.GetType() != second.GetType())
            return false;

        return (first, second) switch
        {
            (IConvertible, _) => first.Equals(second),
            (UserList one, UserList other) => AreEqual(one.Hashes, other.Hashes),
            _ when Fields.GetOrAdd(first.GetType(), FindFields) is { } fields => HaveEqualFields(first, second, fields),
            (Regex one, Regex other) => one.Options == other.Options && $"{one}" == $"{other}",
            (byte[] one, byte[] other) => one.AsSpan().SequenceEqual(other),
            (IPNetwork[] one, IPNetwork[] other) => one.AsSpan().SequenceEqual(other),
            (string[] one, string[] other) => one.AsSpan().SequenceEqual(other),
            (Array { Length: >= MinRememberedLength } one, Array other) => AreLongListsEqual(one, other),
            (IEnumerable one, IEnumerable other) => HaveEqualItems(one, other),
            _ => first.Equals(second),
        };
    }

    private bool HaveEqualFields(object first, object second, FieldInfo[] fields) =>
        Array.TrueForAll(fields, each => AreEqual(each.GetValue(first), each.GetValue(second)));

    private bool AreLongListsEqual(Array first, Array second)
    {
        if (!_equalLists.Contains((first, second)) && !HaveEqualItems(first, second))
            return false;
        _equalLists.Add((first, second));
        return true;
    }

    private bool HaveEqualItems(IEnumerable first, IEnumerable second)
    {
        var others = second.GetEnumerator();
        foreach (var item in first)
        {
            if (!others.MoveNext() || !AreEqual(item, others.Current))
                return false;
        }

        return !others.MoveNext();
    }

    /// <summary>Returns null for a type that is not compared field by field.</summary>
    private static FieldInfo[]? FindFields(Type type)
    {
        var generic = type.IsGenericType ? type.GetGenericTypeDefinition() : null;
        var isWrapper = generic == typeof(ImmutableArray<>) || generic == typeof(KeyValuePair<,>) || type.IsAssignableTo(typeof(ITuple));
        var isSetting = type.Assembly == typeof(SettingsComparer).Assembly || type.IsAssignableTo(typeof(HttpAction));
        if (type.IsArray || (!isWrapper && !isSetting))
            return null;

        var fields = new List<FieldInfo>();
        for (var each = type; each is not null; each = each.BaseType)
            fields.AddRange(each.GetFields(OwnFields));
        return [.. fields];
    }
}
