using System.Threading.Channels;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>A gRPC service with string messages and one method of each kind.</summary>
internal sealed class TextService : IServiceMethodProvider<TextService>
{
    /// <summary>A request for <see cref="Unary"/> that gets no response until the call is cancelled.</summary>
    public const string Wait = "wait";

    /// <summary>A request for <see cref="Unary"/> that gets an error status with trailers.</summary>
    public const string Fail = "fail";

    /// <summary>The detail text of that error status.</summary>
    public const string FailureDetail = "100 % full: größer geht nicht";

    public static readonly Method<string, string> Unary = Of(MethodType.Unary, nameof(Unary));

    /// <summary>Returns the number of characters received.</summary>
    public static readonly Method<string, string> Up = Of(MethodType.ClientStreaming, nameof(Up));

    /// <summary>Returns the requested number of messages.</summary>
    public static readonly Method<string, string> Down = Of(MethodType.ServerStreaming, nameof(Down));

    /// <summary>Responds to each message before reading the next.</summary>
    public static readonly Method<string, string> Both = Of(MethodType.DuplexStreaming, nameof(Both));

    private readonly Channel<string> _cancelledCalls = Channel.CreateUnbounded<string>();

    /// <summary>The method names of cancelled calls, in the order in which the service sees the cancellations.</summary>
    public ChannelReader<string> CancelledCalls => _cancelledCalls.Reader;

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<TextService> context)
    {
        context.AddUnaryMethod(Unary, [], (_, request, call) => HandleUnaryAsync(request, call));
        context.AddClientStreamingMethod(Up, [], async (_, requests, _) =>
        {
            var length = 0;
            await foreach (var request in requests.ReadAllAsync())
                length += request.Length;
            return $"{length}";
        });
        context.AddServerStreamingMethod(Down, [], async (_, request, responses, _) =>
        {
            for (var i = 0; i < int.Parse(request); i++)
                await responses.WriteAsync(new string('x', 1000));
        });
        context.AddDuplexStreamingMethod(Both, [], (_, requests, responses, call) => RecordCancellationAsync(call, async () =>
        {
            await foreach (var request in requests.ReadAllAsync(call.CancellationToken))
                await responses.WriteAsync($"re:{request}");
            return "";
        }));
    }

    private static Method<string, string> Of(MethodType type, string name) =>
        new(type, "test.Texts", name, Marshallers.StringMarshaller, Marshallers.StringMarshaller);

    private async Task<string> HandleUnaryAsync(string request, ServerCallContext call)
    {
        if (request == Fail)
        {
            throw new RpcException(
                new Status(StatusCode.ResourceExhausted, FailureDetail), new Metadata { { "x-left", "0" }, { "x-raw-bin", [0, 255, 10] } });
        }

        if (request == Wait)
        {
            return await RecordCancellationAsync(call, async () =>
            {
                await Task.Delay(Timeout.Infinite, call.CancellationToken);
                return "";
            });
        }

        call.ResponseTrailers.Add("x-note", "bye");
        return $"re:{request}";
    }

    private async Task<string> RecordCancellationAsync(ServerCallContext call, Func<Task<string>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception e) when (e is IOException || call.CancellationToken.IsCancellationRequested)
        {
            // Kestrel can fail a read of a reset stream before it cancels the token.
            _cancelledCalls.Writer.TryWrite(call.Method);
            throw;
        }
    }
}
