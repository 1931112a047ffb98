namespace Cluster.Api.Codec;

/// <summary>Maps the enumerations of endpoints, updates, secrets and configs.</summary>
public static partial class EnumCodec
{
    public static V1.EndpointMode ToProto(this EndpointMode value) => value switch
    {
        EndpointMode.Vip => V1.EndpointMode.Vip,
        EndpointMode.Dnsrr => V1.EndpointMode.Dnsrr,
        _ => throw new ArgumentOutOfRangeException(nameof(value), value, "unknown value"),
    };

    public static EndpointMode ToModel(this V1.EndpointMode value, string field) => value switch
    {
        V1.EndpointMode.Vip => EndpointMode.Vip,
        V1.EndpointMode.Dnsrr => EndpointMode.Dnsrr,
        V1.EndpointMode.Unspecified => EndpointMode.Vip,
        _ => throw Unknown(field, (int)value, "vip, dnsrr"),
    };

    public static V1.UpdateOrder ToProto(this UpdateOrder value) => value switch
    {
        UpdateOrder.StopFirst => V1.UpdateOrder.StopFirst,
        UpdateOrder.StartFirst => V1.UpdateOrder.StartFirst,
        _ => throw new ArgumentOutOfRangeException(nameof(value), value, "unknown value"),
    };

    public static UpdateOrder ToModel(this V1.UpdateOrder value, string field) => value switch
    {
        V1.UpdateOrder.StopFirst => UpdateOrder.StopFirst,
        V1.UpdateOrder.StartFirst => UpdateOrder.StartFirst,
        V1.UpdateOrder.Unspecified => UpdateOrder.StopFirst,
        _ => throw Unknown(field, (int)value, "stop-first, start-first"),
    };

    public static V1.UpdateStrategy ToProto(this UpdateStrategy value) => value switch
    {
        UpdateStrategy.Rolling => V1.UpdateStrategy.Unspecified,
        UpdateStrategy.Canary => V1.UpdateStrategy.Canary,
        UpdateStrategy.BlueGreen => V1.UpdateStrategy.BlueGreen,
        _ => throw new ArgumentOutOfRangeException(nameof(value), value, "unknown value"),
    };

    public static UpdateStrategy ToModel(this V1.UpdateStrategy value, string field) => value switch
    {
        V1.UpdateStrategy.Unspecified => UpdateStrategy.Rolling,
        V1.UpdateStrategy.Canary => UpdateStrategy.Canary,
        V1.UpdateStrategy.BlueGreen => UpdateStrategy.BlueGreen,
        _ => throw Unknown(field, (int)value, "rolling, canary, blue-green"),
    };

    public static V1.UpdateFailureAction ToProto(this UpdateFailureAction value) => value switch
    {
        UpdateFailureAction.Pause => V1.UpdateFailureAction.Pause,
        UpdateFailureAction.Continue => V1.UpdateFailureAction.Continue,
        UpdateFailureAction.Rollback => V1.UpdateFailureAction.Rollback,
        _ => throw new ArgumentOutOfRangeException(nameof(value), value, "unknown value"),
    };

    public static UpdateFailureAction ToModel(this V1.UpdateFailureAction value, string field) => value switch
    {
        V1.UpdateFailureAction.Pause => UpdateFailureAction.Pause,
        V1.UpdateFailureAction.Continue => UpdateFailureAction.Continue,
        V1.UpdateFailureAction.Rollback => UpdateFailureAction.Rollback,
        V1.UpdateFailureAction.Unspecified => UpdateFailureAction.Pause,
        _ => throw Unknown(field, (int)value, "pause, continue, rollback"),
    };

    public static V1.UpdateState ToProto(this UpdateState value) => value switch
    {
        UpdateState.Updating => V1.UpdateState.Updating,
        UpdateState.Paused => V1.UpdateState.Paused,
        UpdateState.Completed => V1.UpdateState.Completed,
        UpdateState.RollbackStarted => V1.UpdateState.RollbackStarted,
        UpdateState.RollbackPaused => V1.UpdateState.RollbackPaused,
        UpdateState.RollbackCompleted => V1.UpdateState.RollbackCompleted,
        _ => throw new ArgumentOutOfRangeException(nameof(value), value, "unknown value"),
    };

    public static UpdateState ToModel(this V1.UpdateState value, string field) => value switch
    {
        V1.UpdateState.Updating => UpdateState.Updating,
        V1.UpdateState.Paused => UpdateState.Paused,
        V1.UpdateState.Completed => UpdateState.Completed,
        V1.UpdateState.RollbackStarted => UpdateState.RollbackStarted,
        V1.UpdateState.RollbackPaused => UpdateState.RollbackPaused,
        V1.UpdateState.RollbackCompleted => UpdateState.RollbackCompleted,
        _ => throw Unknown(field, (int)value, "updating, paused, completed, rollback_started, rollback_paused, rollback_completed"),
    };

    public static V1.FileKind ToProto(this SecretKind value) => value switch
    {
        SecretKind.Secret => V1.FileKind.Secret,
        SecretKind.Config => V1.FileKind.Config,
        _ => throw new ArgumentOutOfRangeException(nameof(value), value, "unknown value"),
    };

    public static SecretKind ToModel(this V1.FileKind value, string field) => value switch
    {
        V1.FileKind.Secret => SecretKind.Secret,
        V1.FileKind.Config => SecretKind.Config,
        _ => throw Unknown(field, (int)value, "secret, config"),
    };
}
