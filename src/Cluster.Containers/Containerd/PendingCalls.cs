using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Cluster.Containers.Containerd;

/// <summary>
/// Counts the calls that a restart of containerd would cut off halfway, such as the creation of a container. Waiting
/// for a process does not count: it lasts as long as the process, and is repeated after a restart. Thread-safe.
/// </summary>
internal sealed class PendingCalls : Interceptor
{
    private int _count;

    public bool IsEmpty => Volatile.Read(ref _count) == 0;

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation
    )
    {
        AsyncUnaryCall<TResponse> call = continuation(request, context);
        if (request is not Wire.Tasks.WaitRequest)
        {
            Interlocked.Increment(ref _count);
            _ = call.ResponseAsync.ContinueWith(
                _ => Interlocked.Decrement(ref _count),
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default
            );
        }

        return call;
    }
}
