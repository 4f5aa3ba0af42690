namespace HaActors.Net.Proxy.Http.Rules;

/// <summary>
/// What rules have made of one message so far: those after them see it, and the other side gets it. A loop works on one message at a time and has one.
/// Changing it allocates nothing.
/// </summary>
/// <param name="size">Of the longest head.</param>
internal sealed class MessageChanges(int size)
{
    private byte[] _target = new byte[size];
    private byte[] _next = new byte[size];
    private int _pathLength;
    private int _targetLength;

    /// <summary>Header lines behind those of the message.</summary>
    public FieldLines Headers { get; } = new(LoopMemory.BufferMargin);

    /// <summary>What rules have noted for others; it lasts from the request to its answer.</summary>
    public FieldLines Variables { get; } = new(LoopMemory.BufferMargin / 2);

    /// <summary>The same variables, computed from the normalized path and host. Conditions and maps of request rules read them.</summary>
    public FieldLines NormalizedVariables { get; } = new(LoopMemory.BufferMargin / 2);

    /// <summary>The normalized form of the new path, once a rule has read it.</summary>
    public NormalizedTarget Normalized { get; } = new(size);

    /// <summary>The path is a new one; the query belongs to it.</summary>
    public bool HasTarget => _targetLength > 0;

    public ReadOnlySpan<byte> Path => _target.AsSpan(0, _pathLength);

    /// <summary>With its question mark; empty if there is none.</summary>
    public ReadOnlySpan<byte> Query => _target.AsSpan(_pathLength.._targetLength);

    /// <summary>Path and query.</summary>
    public ReadOnlySpan<byte> Target => _target.AsSpan(0, _targetLength);

    /// <summary>The headers have a Host.</summary>
    public bool SetsHost { get; private set; }

    /// <summary>The headers have an X-Forwarded-Proto.</summary>
    public bool SetsProtocol { get; private set; }

    /// <summary>The headers have a Date.</summary>
    public bool SetsDate { get; private set; }

    /// <summary>What the rules wrote was too long, or no path.</summary>
    public bool Failed { get; private set; }

    /// <summary>Forgets the message before.</summary>
    /// <param name="variables">Of the request, if this is its answer.</param>
    public void Begin(ReadOnlySpan<byte> variables)
    {
        (_pathLength, _targetLength, SetsHost, SetsProtocol, SetsDate, Failed) = (0, 0, false, false, false, false);
        Headers.Clear();
        Variables.Take(variables);
        NormalizedVariables.Clear();
    }

    /// <summary>Puts a header behind the others.</summary>
    public void Add(CompiledRule rule, scoped in MessageView message)
    {
        Note(rule.Field, isThere: true);
        Failed |= !Headers.Add(rule, message);
    }

    /// <summary>Puts a header in place of all of its name. Its text may still quote them.</summary>
    public void Set(CompiledRule rule, scoped in MessageView message)
    {
        var before = Headers.Length;
        Add(rule, message);
        Remove(rule.LowerName, message, before);
    }

    /// <summary>Puts a new value in place of each that the rule's pattern matches.</summary>
    public void Replace(CompiledRule rule, scoped in MessageView message)
    {
        var before = Headers.Length;
        var isHost = rule.Field == FieldName.Host;
        // With an absolute target the host is there, whatever the field says.
        if (isHost && !SetsHost && message.Request is { IsAbsolute: true } request)
        {
            var host = request.Authority(message.Bytes);
            if (rule.Pattern!.Match(host))
                SetsHost = !(Failed |= !Headers.Add(rule, message, host));
            return;
        }

        foreach (ref var field in message.Head.Fields)
        {
            if (field.Removed || !MessageHead.IsNamed(message.Bytes, field, rule.LowerName) || !rule.Pattern!.Match(message.Head.Value(message.Bytes, field)))
                continue;
            Failed |= !Headers.Add(rule, message, message.Head.Value(message.Bytes, field));
            field.Dropped = field.Removed = true;
            Note(rule.Field, isThere: true);
        }

        Failed |= !Headers.Replace(rule, message, before);
    }

    /// <summary>Takes every header of a name away.</summary>
    public void Delete(CompiledRule rule, scoped in MessageView message)
    {
        Remove(rule.LowerName, message, Headers.Length);
        Note(rule.Field, isThere: false);
    }

    /// <summary>Notes a variable.</summary>
    public void SetVariable(CompiledRule rule, scoped in MessageView message)
    {
        if (message.Request is { NormalizesPath: true } or { NormalizesHost: true })
            SetVariable(NormalizedVariables, rule, message, UriForm.Normalized);
        SetVariable(Variables, rule, message, UriForm.Forwarded);
    }

    /// <summary>Replaces the path; the query stays.</summary>
    /// <param name="matched">The text that the rule's pattern has just matched.</param>
    public void SetPath(CompiledRule rule, scoped in MessageView message, scoped ReadOnlySpan<byte> matched)
    {
        var writer = new HeadWriter(_next);
        rule.Text.Write(ref writer, message, rule.Pattern, matched);
        var path = writer.Length;
        // Parts of a header may stand in it, which a request line must not be split by.
        var written = writer.Written;
        Failed |= written.IsEmpty || written[0] != '/' || written.ContainsAnyExcept(HeadSyntax.Target) || written.Contains((byte)'?');
        writer.Add(HasTarget ? Query : message.Request!.Query(message.Bytes));
        Failed |= writer.Overflowed;
        (_target, _next) = (_next, _target);
        (_pathLength, _targetLength) = (path, writer.Length);
        Normalized.Reset();
    }

    private void SetVariable(FieldLines variables, CompiledRule rule, scoped in MessageView message, UriForm form)
    {
        var before = variables.Length;
        Failed |= !variables.Add(rule, message, form: form);
        // As in HAProxy, an empty result, such as a missing header, leaves the previous value in place.
        if (variables.Length == before + rule.Name.Length + ": \r\n".Length)
            variables.Cut(before);
        else
            variables.Remove(rule.LowerName, before);
    }

    private void Remove(ReadOnlySpan<byte> name, scoped in MessageView message, int before)
    {
        foreach (ref var field in message.Head.Fields)
        {
            if (MessageHead.IsNamed(message.Bytes, field, name))
                field.Dropped = field.Removed = true;
        }

        Headers.Remove(name, before);
    }

    private void Note(FieldName written, bool isThere)
    {
        if (written == FieldName.Host)
            SetsHost = isThere;
        else if (written == FieldName.XForwardedProto)
            SetsProtocol = isThere;
        else if (written == FieldName.Date)
            SetsDate = isThere;
    }
}
