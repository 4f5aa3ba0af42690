using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Wire.FastCgi;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Health.Http;

/// <summary>Translates the request and the response of an HTTP check for a FastCGI server.</summary>
internal static class FastCgiCheck
{
    /// <param name="headers">As "Name: value".</param>
    public static byte[] CreateRequest(HttpProbeSettings http, string host, IEnumerable<string> headers, byte[] body)
    {
        var fields = headers.Select(line => line.Split(':', 2))
            .Select(field => new PhpVariable($"HTTP_{field[0].ToUpperInvariant().Replace('-', '_')}", field[1].Trim())).ToList();
        PhpVariable[] variables =
        [
            new("GATEWAY_INTERFACE", "CGI/1.1"), new("SERVER_PROTOCOL", "HTTP/1.1"), new("SERVER_SOFTWARE", "haactors"),
            new("REDIRECT_STATUS", "200"), new("SERVER_NAME", host), new("SERVER_PORT", "80"), new("REMOTE_ADDR", "127.0.0.1"),
            new("REQUEST_METHOD", http.Method), new("REQUEST_URI", http.Uri.Text), new("CONTENT_LENGTH", $"{body.Length}"),
            new("QUERY_STRING", http.Uri.Text.Split('?', 2).ElementAtOrDefault(1) ?? ""),
            new("CONTENT_TYPE", fields.Find(field => field.Name == "HTTP_CONTENT_TYPE")?.Value ?? ""),
            .. fields, .. http.PhpVariables,
        ];
        var size = variables.Sum(each => Encoding.UTF8.GetByteCount(each.Name + each.Value) + (2 * RecordWriter.HeaderLength));
        var writer = new RecordWriter(new byte[size + RecordWriter.SizeOfBody(body.Length)]);
        writer.BeginRequest();
        // PHP would use the last value of a name, and fcgiwrap the first.
        foreach (var (name, value) in variables.GroupBy(variable => variable.Name).Select(same => same.Last()))
            writer.AddParam(Encoding.UTF8.GetBytes(name), Encoding.UTF8.GetBytes(value));
        writer.EndParams();
        writer.AddBody(body);
        writer.EndBody();
        return writer.Written.ToArray();
    }

    /// <summary>Returns the response as HTTP, with as much of the body as the connection's byte limit allows.</summary>
    public static async Task<byte[]> ReceiveAsync(ProbeConnection connection, CancellationToken cancel)
    {
        var records = default(RecordReader);
        var errors = new ErrorStream();
        var output = new byte[LimitedStream.MaxBytes];
        var length = 0;
        for (var left = output.Length; left > 0 && records.State == RecordState.Open;)
        {
            var received = await connection.ReceiveAsync(output.AsMemory(length, left), cancel).ConfigureAwait(false);
            if (received == 0)
                throw new ProbeFailure(ProbeCode.L7RSP, "closed before the end of the FastCGI response");
            left -= received;
            length += records.Decode(output.AsSpan(length, received), errors);
        }

        var head = new CgiHead(output.AsSpan(0, length));
        if (!head.IsFinal || records.State == RecordState.Invalid)
            throw new ProbeFailure(ProbeCode.L7RSP, "not a FastCGI response");
        var writer = new HeadWriter(new byte[head.Length + CgiHead.MaxGrowth]);
        head.WriteHttp(ref writer, length - head.Length);
        return [.. writer.Written, .. output.AsSpan(head.Length..length)];
    }
}
