using System.Collections.Concurrent;
using Cluster.Rpc.Server.Listening;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Rpc.Server.Calls;

/// <summary>Tracks a server's open calls and connections, so that they can be re-authorized. Thread-safe.</summary>
internal sealed class OpenCalls(RpcServerOptions options)
{
    private readonly ConcurrentDictionary<IOpenCall, bool> _open = new();

    public void Add(IOpenCall call) => _open.TryAdd(call, true);

    public void Remove(IOpenCall call) => _open.TryRemove(call, out _);

    /// <summary>Never fails: the authorizer decides with what it knows.</summary>
    public async ValueTask PrepareAsync(string method, RpcPeer peer, CancellationToken ct)
    {
        if (options.PrepareAuthorization is null) return;
        try
        {
            await options.PrepareAuthorization(method, peer, ct);
        }
        catch (Exception e)
        {
            if (!ct.IsCancellationRequested) options.OnUnhandled?.Invoke(method, e);
        }
    }

    /// <summary>Returns the authorizer's decision, or an error if the authorizer throws.</summary>
    public Status Authorize(string method, RpcPeer peer)
    {
        if (options.Authorize is null) return Status.DefaultSuccess;
        try
        {
            return options.Authorize(method, peer);
        }
        catch (Exception e)
        {
            options.OnUnhandled?.Invoke(method, e);
            return new Status(StatusCode.Internal, "The server could not decide whether this call is allowed.");
        }
    }

    /// <summary>Ends the calls that would be rejected if they started now.</summary>
    public void Reauthorize()
    {
        foreach (IOpenCall call in _open.Keys)
        {
            if (Authorize(call.MethodName, call.RpcPeer) is { StatusCode: not StatusCode.OK } error) End(call, error);
        }
    }

    public void EndStreams(Func<RpcPeer, bool> isChosen, Status error)
    {
        foreach (IOpenCall call in _open.Keys)
        {
            if (call is OpenCall { Method.Type: not MethodType.Unary } && isChosen(call.RpcPeer)) End(call, error);
        }
    }

    private void End(IOpenCall call, Status error)
    {
        try
        {
            call.Refuse(error);
        }
        catch (Exception e) // of whoever is told of the end: the others are to be judged all the same
        {
            options.OnUnhandled?.Invoke(call.MethodName, e);
        }
    }
}

/// <summary>An open call or connection that can be ended when it is no longer authorized.</summary>
internal interface IOpenCall
{
    string MethodName { get; }

    RpcPeer RpcPeer { get; }

    /// <summary>Ends the call, reporting the error if the protocol allows it. Safe on any thread.</summary>
    void Refuse(Status error);
}

/// <summary>This server's own state for a call. It is stored under its type in the context's user state.</summary>
internal sealed class OpenCall : IOpenCall, IDisposable
{
    private const int Http2Cancel = 8;

    private readonly Lock _gate = new();
    private readonly HttpContext _http;
    private readonly CancellationTokenSource? _refused;
    private bool _isHandled, _isOver;

    public OpenCall(HttpContext http, IMethod method, CancellationToken stopToken)
    {
        (_http, Method, StopToken) = (http, method, stopToken);
        RpcPeer = ConnectionPeer.Of(http);
        if (method.Type == MethodType.Unary) return;
        // The handler sees this token as the context's, so that a stream can report why it ends.
        _refused = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        http.RequestAborted = _refused.Token;
    }

    public IMethod Method { get; }

    public string MethodName => Method.FullName;

    public RpcPeer RpcPeer { get; }

    public CancellationToken StopToken { get; }

    public Status? Error { get; private set; }

    /// <summary>Marks the start of the handler. From now on, a rejection ends the handler.</summary>
    /// <exception cref="RpcException">The call was rejected while its request was being read.</exception>
    public void BeginHandling()
    {
        lock (_gate)
        {
            if (Error is { } error) throw new RpcException(error);
            _isHandled = true;
        }
    }

    /// <summary>Rejects the call unless its handler has started.</summary>
    public void RefuseUnhandled(Status error)
    {
        lock (_gate)
        {
            if (!_isHandled) Refuse(error);
        }
    }

    public void Refuse(Status error)
    {
        lock (_gate)
        {
            if (_isOver || Error is not null) return;
            Error = error;
            if (!_isHandled) _http.Request.BodyReader.CancelPendingRead(); // gRPC gives up its request, and the admission says why
            else if (_refused is null) _http.Features.Get<IHttpResetFeature>()?.Reset(Http2Cancel);
            else _refused.Cancel();
        }
    }

    public void Dispose()
    {
        lock (_gate) _isOver = true;
        _refused?.Dispose();
    }
}
