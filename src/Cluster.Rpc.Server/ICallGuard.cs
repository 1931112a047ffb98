using Grpc.Core;

namespace Cluster.Rpc.Server;

/// <summary>
/// Checks the messages of calls that <see cref="RpcServerOptions.Authorize"/> has admitted. Every call that a handler of
/// the server answers passes it, whatever its type.
/// </summary>
public interface ICallGuard
{
    /// <summary>Returns null if the messages of this call need no check.</summary>
    /// <exception cref="RpcException">The call is denied.</exception>
    IGuardedCall? Open(ServerCallContext context);
}

/// <summary>One call whose messages are checked. Each method denies it with an <see cref="RpcException"/>.</summary>
public interface IGuardedCall
{
    /// <summary>Runs the handler of a unary call, and returns the response that the caller may see.</summary>
    Task<object> AnswerAsync(object request, Func<Task<object>> handle);

    /// <summary>Runs the handler of a call with a stream, whose messages pass the next two methods.</summary>
    Task StreamAsync(Func<Task> handle);

    /// <summary>Checks a request before the handler gets it, and may change it.</summary>
    Task AdmitAsync(object request);

    /// <summary>Removes what the caller may not see from a response. Returns false if nothing is to be sent.</summary>
    bool Filter(object response);
}
