using Grpc.Core;

namespace Cluster.Rpc.Server.Calls;

/// <summary>Runs each type of handler behind the server's <see cref="ICallGuard"/>.</summary>
internal sealed class GuardedHandlers(ICallGuard? guard)
{
    public UnaryServerMethod<TRequest, TResponse> Around<TRequest, TResponse>(
        UnaryServerMethod<TRequest, TResponse> handler
    )
        where TRequest : class
        where TResponse : class
    {
        return (request, context) =>
            guard?.Open(context) is { } call ? AnswerAsync(call, request, context) : handler(request, context);

        async Task<TResponse> AnswerAsync(IGuardedCall call, TRequest request, ServerCallContext context) =>
            (TResponse)await call.AnswerAsync(request, async () => await handler(request, context));
    }

    public ClientStreamingServerMethod<TRequest, TResponse> Around<TRequest, TResponse>(
        ClientStreamingServerMethod<TRequest, TResponse> handler
    )
        where TRequest : class
        where TResponse : class =>
        (requests, context) =>
            guard?.Open(context) is null
                ? handler(requests, context)
                : throw new RpcException(
                    new Status(StatusCode.PermissionDenied, $"the messages of {context.Method} cannot be checked")
                );

    public ServerStreamingServerMethod<TRequest, TResponse> Around<TRequest, TResponse>(
        ServerStreamingServerMethod<TRequest, TResponse> handler
    )
        where TRequest : class
        where TResponse : class =>
        (request, responses, context) =>
        {
            if (guard?.Open(context) is not { } call)
            {
                return handler(request, responses, context);
            }

            return call.StreamAsync(async () =>
            {
                await call.AdmitAsync(request);
                await handler(request, new Responses<TResponse>(responses, call), context);
            });
        };

    public DuplexStreamingServerMethod<TRequest, TResponse> Around<TRequest, TResponse>(
        DuplexStreamingServerMethod<TRequest, TResponse> handler
    )
        where TRequest : class
        where TResponse : class =>
        (requests, responses, context) =>
        {
            if (guard?.Open(context) is not { } call)
            {
                return handler(requests, responses, context);
            }

            return call.StreamAsync(() =>
                handler(new Requests<TRequest>(requests, call), new Responses<TResponse>(responses, call), context)
            );
        };

    private sealed class Requests<T>(IAsyncStreamReader<T> inner, IGuardedCall call) : IAsyncStreamReader<T>
        where T : class
    {
        public T Current { get; private set; } = null!;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (!await inner.MoveNext(cancellationToken))
            {
                return false;
            }

            await call.AdmitAsync(inner.Current);
            Current = inner.Current;
            return true;
        }
    }

    private sealed class Responses<T>(IServerStreamWriter<T> inner, IGuardedCall call) : IServerStreamWriter<T>
        where T : class
    {
        public WriteOptions? WriteOptions
        {
            get => inner.WriteOptions;
            set => inner.WriteOptions = value;
        }

        public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(T message, CancellationToken cancellationToken) =>
            call.Filter(message) ? inner.WriteAsync(message, cancellationToken) : Task.CompletedTask;
    }
}
