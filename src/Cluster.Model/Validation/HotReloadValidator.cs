using Cluster.Model.Parsing;

namespace Cluster.Model.Validation;

public static class LiveRefreshValidator
{
    public static Refusal? Validate(LiveRefresh? refresh) =>
        refresh is null || refresh.Signal.Length == 0 || SignalName.NumberOf(refresh.Signal) is not null
            ? null
            : Refusal.Invalid($"signal '{refresh.Signal}' is not known: give a name such as SIGHUP, or a number");
}
