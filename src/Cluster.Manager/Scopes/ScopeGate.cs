using Cluster.Api.Errors;
using Cluster.Api.Roles;
using Cluster.Control.Teams;
using Cluster.Manager.Audit;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Audit;
using Cluster.Rpc.Server;
using Grpc.Core;
using Access = Cluster.Api.V1.Access;

namespace Cluster.Manager.Scopes;

/// <summary>
/// The one place where scopes are enforced. Every call that this manager answers passes it after <see cref="Authorizer"/>
/// has checked the role, whether it came directly, from the Docker API or the dashboard, from another manager, or from a
/// Git sync. The calls of unscoped callers are left alone, except for <see cref="ScopeRule.IsElseForAdministrators"/>.
/// </summary>
internal sealed class ScopeGate(
    ManagerEventLoop control,
    Authorizer authorizer,
    AuditTrail audit,
    VolumeLabelCheck volumes,
    ManagerRoleOptions manager
) : ICallGuard
{
    public ManagerEventLoop Control => control;

    public VolumeLabelCheck Volumes => volumes;

    public ManagerRoleOptions Manager => manager;

    public IGuardedCall? Open(ServerCallContext context)
    {
        if (MethodRule.Of(context.Method).Access is Access.Anyone or Access.Node or Access.Peer)
        {
            return null;
        }

        Caller caller = CallerOf(context);
        if (caller.Scope is null && caller.IsAdministrator)
        {
            return null;
        }

        string action = context.Method[(context.Method.LastIndexOf('/') + 1)..];
        ScopeRule rule = ScopeRules.Of(context.Method);
        if (caller.Scope is not { } scope)
        {
            return rule.IsElseForAdministrators ? throw DenyForRole(caller, action) : null;
        }

        ScopedCall call = new(
            this,
            rule,
            caller.User!,
            scope,
            reason => audit.Record(caller, AuditKind.Denied, action, TargetOf(reason), reason),
            context.CancellationToken
        )
        {
            IsFirewalled = TeamRights.AreFirewalled(control.Committed.Current, caller.Teams),
        };
        if (rule.DeniedBecause is { } because)
        {
            throw call.Denied(Denial.Of($"{action} is denied, because {because}")).ToRpcException();
        }

        context.UserState[typeof(IImageGate)] = call;
        return call;
    }

    /// <summary>Returns the object with which a reason begins, such as "service web". Denials of different objects are not merged.</summary>
    private static string TargetOf(string reason)
    {
        string[] words = reason.Split(' ', 3);
        bool namesObject = words.Length == 3 && words[0].All(char.IsAsciiLetterLower);
        return namesObject ? $"{words[0]} {words[1].TrimEnd(':')}" : "";
    }

    private RpcException DenyForRole(Caller caller, string action)
    {
        string reason =
            $"user {caller.User} is not an administrator, and {action} affects the whole cluster: an administrator's certificate is needed";
        audit.Record(caller, AuditKind.Denied, action, "", reason);
        return Denial.Of(reason).ToRpcException();
    }

    private Caller CallerOf(ServerCallContext context)
    {
        Caller caller = authorizer.CallerOf(context);
        if (caller.Scope is null && ForwardedCaller.Read(context.RequestHeaders) is { Scope: not null })
        {
            // Its sender was demoted or removed after the call was admitted, and no longer speaks for the user.
            throw new RpcException(new Status(StatusCode.Unavailable, "the call was not forwarded by a manager"));
        }

        if (caller.LocalNode is null || GitFollowers.StackOf(context) is not { } stack)
        {
            return caller;
        }

        return GitFollowers.CallerOf(control.Committed.Current, stack, manager.TimeProvider).OrThrow();
    }
}
