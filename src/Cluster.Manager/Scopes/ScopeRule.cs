using Google.Protobuf;

namespace Cluster.Manager.Scopes;

/// <summary>What a scoped identity may do with one method, beyond what its role allows.</summary>
/// <param name="method">The service and the method, such as <c>Control/GetService</c>.</param>
internal class ScopeRule(string method)
{
    public string Method => method;

    /// <summary>Completes "METHOD is denied, because …". Null if scoped identities may call it.</summary>
    public string? DeniedBecause { get; private init; }

    /// <summary>Whether the request is checked against the state of the cluster.</summary>
    public virtual bool ChecksRequest => false;

    public virtual bool FiltersResponse => false;

    /// <summary>
    /// The only fields of the request that reach the host are in service specs, and <see cref="ServiceRights"/> decides on
    /// them: it lets a spec pass that is unchanged but for its replicas.
    /// </summary>
    public bool JudgesHostFields { get; init; }

    /// <summary>The method changes only the caller's own identity, which is in no stack.</summary>
    public bool ChangesOnlyCaller { get; init; }

    /// <summary>A team's operator may call the method for the team. Without a scope it concerns the whole cluster.</summary>
    public bool IsElseForAdministrators { get; init; }

    public static ScopeRule Denied(string method, string because) => new(method) { DeniedBecause = because };

    /// <summary>For a method whose request names nothing of a stack, and whose response shows nothing of one.</summary>
    public static ScopeRule Harmless(string method) => new(method);

    public virtual ClusterError? CheckRequest(ScopedView view, object request) => null;

    public virtual Task<ClusterError?> VerifyRequestAsync(ScopedCall call, object request) =>
        Task.FromResult<ClusterError?>(null);

    /// <summary>Returns false if the caller sees nothing of the response.</summary>
    public virtual bool FilterResponse(ScopedCall call, object? request, object response) => true;

    /// <summary>Returns true if the filtered page is empty, and the request now asks for the next one.</summary>
    public virtual bool TurnPage(object request, object response) => false;
}

/// <summary>A rule that looks into the messages of its method. <see cref="FieldAllowlist"/> has checked their fields.</summary>
internal sealed class ScopeRule<TRequest, TResponse>(string method) : ScopeRule(method)
    where TRequest : class, IMessage
    where TResponse : class, IMessage
{
    /// <summary>
    /// Checks each request, and may replace its names by ids. It must be pure, because it runs again in the transaction of
    /// each command that the handler submits.
    /// </summary>
    public Func<ScopedView, TRequest, ClusterError?>? Check { get; init; }

    /// <summary>Checks, once and after <see cref="Check"/>, what only nodes and registries know.</summary>
    public Func<ScopedCall, TRequest, Task<ClusterError?>>? Verify { get; init; }

    /// <summary>Whether the caller sees the response at all. If not, a stream skips it, and a unary call finds nothing.</summary>
    public Func<ScopedCall, TRequest, TResponse, bool>? Shows { get; init; }

    /// <summary>Removes from each response what the caller must not see.</summary>
    public Action<ScopedView, TResponse>? Reduce { get; init; }

    public ListPaging<TRequest, TResponse>? Paging { get; init; }

    public override bool ChecksRequest => Check is not null || Verify is not null;

    public override bool FiltersResponse => Shows is not null || Reduce is not null;

    public override ClusterError? CheckRequest(ScopedView view, object request) =>
        Check?.Invoke(view, (TRequest)request);

    public override Task<ClusterError?> VerifyRequestAsync(ScopedCall call, object request) =>
        Verify?.Invoke(call, (TRequest)request) ?? base.VerifyRequestAsync(call, request);

    public override bool FilterResponse(ScopedCall call, object? request, object response)
    {
        if (Shows?.Invoke(call, (TRequest)request!, (TResponse)response) == false)
        {
            return false;
        }

        Reduce?.Invoke(call.View, (TResponse)response);
        return true;
    }

    public override bool TurnPage(object request, object response) =>
        Paging?.Turn((TRequest)request, (TResponse)response) == true;
}

/// <summary>Makes the pages of a list end at objects that the caller sees, so that no id of another shows.</summary>
/// <param name="Next">Reads the id after which the next page begins.</param>
/// <param name="Last">Reads the id of the page's last object, or null if it has none.</param>
/// <param name="SetNext">Changes <paramref name="Next"/>.</param>
/// <param name="SetAfter">Makes the request ask for the page after an id.</param>
internal sealed record ListPaging<TRequest, TResponse>(
    Func<TResponse, string> Next,
    Func<TResponse, string?> Last,
    Action<TResponse, string> SetNext,
    Action<TRequest, string> SetAfter
)
{
    public bool Turn(TRequest request, TResponse page)
    {
        if (Next(page) is not { Length: > 0 } next)
        {
            return false;
        }

        if (Last(page) is { } last)
        {
            SetNext(page, last);
            return false;
        }

        SetAfter(request, next);
        return true;
    }
}
