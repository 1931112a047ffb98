using System.Runtime.CompilerServices;
using Grpc.Core;

namespace Cluster.Rpc.Client;

/// <summary>
/// Starts the calls of a channel, with its default headers, and with streams that explain their failures. The gRPC
/// package sees all messages as objects: a native program would otherwise build the package's generic types anew at
/// the first call of each method, which takes milliseconds and keeps their memory.
/// </summary>
internal sealed class ChannelInvoker(CallInvoker inner, RpcAddress address, Metadata? defaults) : CallInvoker
{
    private static readonly ConditionalWeakTable<IMethod, Method<object, object>> Untyped = [];

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        (TResponse)inner.BlockingUnaryCall(UntypedOf(method), host, WithDefaults(options), request);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        AsyncUnaryCall<object> call = inner.AsyncUnaryCall(UntypedOf(method), host, WithDefaults(options), request);
        return new(TypedAsync<TResponse>(call.ResponseAsync), call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        AsyncClientStreamingCall<object, object> call = inner.AsyncClientStreamingCall(UntypedOf(method), host, WithDefaults(options));
        return new(
            new UploadWriter(call.RequestStream, call.ResponseAsync), TypedAsync<TResponse>(call.ResponseAsync), call.ResponseHeadersAsync,
            call.GetStatus, call.GetTrailers, call.Dispose);
    }

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        AsyncServerStreamingCall<object> call = inner.AsyncServerStreamingCall(UntypedOf(method), host, WithDefaults(options), request);
        return new(
            new ResponseReader<TResponse>(call.ResponseStream, address), call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        AsyncDuplexStreamingCall<object, object> call = inner.AsyncDuplexStreamingCall(UntypedOf(method), host, WithDefaults(options));
        return new(
            call.RequestStream, new ResponseReader<TResponse>(call.ResponseStream, address), call.ResponseHeadersAsync, call.GetStatus,
            call.GetTrailers, call.Dispose);
    }

    private static async Task<T> TypedAsync<T>(Task<object> response) => (T)await response;

    /// <summary>The same instance for each call, because the package keeps what it knows of a method by instance.</summary>
    private static Method<object, object> UntypedOf<TRequest, TResponse>(Method<TRequest, TResponse> method) =>
        Untyped.TryGetValue(method, out Method<object, object>? known) ? known : Untyped.GetOrAdd(method, new Method<object, object>(
            method.Type, method.ServiceName, method.Name, UntypedOf(method.RequestMarshaller), UntypedOf(method.ResponseMarshaller)));

    private static Marshaller<object> UntypedOf<T>(Marshaller<T> typed) =>
        new((message, context) => typed.ContextualSerializer((T)message, context), context => typed.ContextualDeserializer(context)!);

    private CallOptions WithDefaults(CallOptions options)
    {
        if (defaults is null) return options;
        Metadata given = options.Headers ?? [];
        return options.WithHeaders([.. given, .. defaults.Where(entry => given.Get(entry.Key) is null)]);
    }
}
