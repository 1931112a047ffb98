using Cluster.Model.Parsing;

namespace Cluster.Model.Validation;

public static class HotReloadValidator
{
    public static ClusterError? Validate(HotReload? refresh) =>
        refresh is null || refresh.Signal.Length == 0 || SignalName.NumberOf(refresh.Signal) is not null
            ? null
            : ClusterError.Invalid($"unknown signal '{refresh.Signal}': give a name such as SIGHUP, or a number");
}
