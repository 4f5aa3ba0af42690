using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Rules;

/// <content>Changes whose names and values are known only at run time. The caller has validated them.</content>
internal sealed partial class MessageChanges
{
    public void Fail() => Failed = true;

    public void AddHeader(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        Failed |= !Headers.TryAdd(name, value);
        SetHeaderPresence(FieldNames.Identify(name), isPresent: true);
    }

    /// <summary>Also drops a request's spellings of the name with underscores or dots, which a server may not tell apart.</summary>
    public void DeleteHeader(ReadOnlySpan<byte> name, scoped in MessageView message)
    {
        foreach (ref var field in message.Head.Fields)
        {
            if (field.NameLength != name.Length)
                continue;
            if (MessageHead.IsNamed(message.Bytes, field, name))
                field.Dropped = field.Removed = true;
            else if (message.Request is not null && ReservedHeaders.IsSameName(message.Bytes.Slice(field.Start, field.NameLength), name))
                field.Dropped = true;
        }

        Headers.Remove(name, Headers.Length);
        SetHeaderPresence(FieldNames.Identify(name), isPresent: false);
    }

    public void SetVariable(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        Disputes?.Values.Remove(name, Disputes.Values.Length);
        Variables.Remove(name, Variables.Length);
        NormalizedVariables.Remove(name, NormalizedVariables.Length);
        Failed |= !value.IsEmpty && !Variables.TryAdd(name, value);
    }

    /// <summary>Records the value that a variable has for another reading of the path.</summary>
    public void DisputeVariable(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => Failed |= !BeginDispute().Values.TryAdd(name, value);

    public void SetPath(ReadOnlySpan<byte> path, scoped in MessageView message)
    {
        var writer = new HeadWriter(environment.ActionBuffer);
        writer.Add(path);
        var length = writer.Length;
        writer.Add(GetQuery(message));
        SetTarget(writer, length);
    }

    /// <param name="query">Without its question mark.</param>
    public void SetQuery(ReadOnlySpan<byte> query, scoped in MessageView message)
    {
        var writer = new HeadWriter(environment.ActionBuffer);
        writer.Add(HasTarget ? Path : message.Request!.Path(message.Bytes));
        if (writer.Written is [(byte)'*'])
            return;
        var length = writer.Length;
        writer.Add(query.IsEmpty ? default : "?"u8);
        writer.Add(query);
        SetTarget(writer, length);
        if (message.Request!.NormalizesPath)
            Normalized.Load(Path, Query);
    }
}
