using Cluster.Compose.Scaling;
using Cluster.Model.Placement;
using Cluster.Model.Validation;

namespace Cluster.Compose.Sections;

/// <summary>
/// Reads a service's <c>deploy</c> key: everything that is not about its container. <c>restart</c>, <c>scale</c> and
/// similar keys apply where it is silent.
/// </summary>
internal static class DeploySection
{
    public static ServiceSpec Read(FieldMap keys, ServiceSpec service, StackNames names)
    {
        FieldMap map = keys["deploy"].Map();
        GpuRequests gpus = GpuRequests.Read(keys);
        Field replicas = map["replicas"], scale = keys["scale"];
        if (replicas.IsPresent && scale.IsPresent) scale.Warn("this has no effect: deploy.replicas takes precedence");
        else if (scale.IsPresent) replicas = scale;
        ServiceMode mode = map["mode"].UnlessEmpty().Parse(PolicyNames.ParseMode) ?? ServiceMode.Replicated;
        if (mode.IsGlobal() && replicas.IsPresent) replicas.Error("a global service runs one task on each node: leave replicas out");
        ServiceSpec result = service with
        {
            Labels = Mark(names.Mark(map["labels"].Pairs()), service.Container.Image),
            Mode = mode,
            Container = gpus.AddNamedTo(service.Container),
            Replicas = replicas.Number() ?? 1,
            MaxConcurrent = map["x-cluster-max-concurrent"].Number() ?? 0,
            Schedule = Schedule(map["x-cluster-schedule"]),
            Members = Members(map["x-cluster-members"].Map()),
            EndpointMode = map["endpoint_mode"].UnlessEmpty().Parse(PolicyNames.ParseEndpointMode) ?? EndpointMode.Vip,
            Resources = ResourceSection.Read(map["resources"], keys, gpus),
            Restart = Restart(map["restart_policy"], keys["restart"].UnlessEmpty()),
            Placement = Placement(map["placement"], keys["platform"].UnlessEmpty()) with
            {
                Priority = map["x-cluster-priority"].Number(-SpecLimits.MaxPriority, SpecLimits.MaxPriority) ?? 0,
            },
            Update = UpdateSection.Read(map["update_config"], hasStrategy: true),
            Rollback = UpdateSection.Read(map["rollback_config"]),
        };
        result = ScalingSection.Read(map[ScalingSection.Key], replicas, result);
        map.Done();
        return result;
    }

    /// <summary>
    /// Adds a label with the image as written in the file. An exported file already gives the name from before the
    /// image was pinned, or got its default tag.
    /// </summary>
    private static Labels Mark(Labels labels, string image)
    {
        bool isSaid = labels.Get(StackNames.ImageLabel) is { } said && ImageReference.Parse(said) is { IsOk: true, Value: { Digest: null } former }
            && (image == former.Familiar || image.StartsWith(former.Familiar + "@", StringComparison.Ordinal));
        return isSaid ? labels : labels.With(StackNames.ImageLabel, image);
    }

    private static MemberPolicy Members(FieldMap map)
    {
        Field limit = map["max_unavailable"];
        int? most = limit.Number();
        if (most < 1) limit.Error($"{most} is not allowed: at least 1, or no member could ever be updated");
        MemberPolicy result = new() { Group = map["group"].Text() ?? "", MaxUnavailable = most ?? 0 };
        map.Done();
        return result;
    }

    private static IEnumerable<string> PlatformOf(Field platform)
    {
        if (platform.Text() is not { } text) return [];
        if (text == "linux") return [$"node.platform.os=={text}"];
        string[] parts = text.Split('/');
        if (parts.Length is 2 or 3 && !parts.Contains("")) return [$"node.platform.os=={parts[0]}", $"node.platform.arch=={parts[1]}"];
        platform.Error($"'{text}' is not a platform: write os/architecture, such as linux/arm64");
        return [];
    }

    /// <summary>
    /// Compose has no key for schedules, so this is an extension: a cron expression alone, or together with its
    /// options.
    /// </summary>
    private static JobSchedule? Schedule(Field field)
    {
        if (!field.IsPresent) return null;
        if (!field.IsMap) return field.Text() is { } text ? new JobSchedule { Cron = text } : null;
        FieldMap map = field.Map();
        if (!map["cron"].IsPresent) field.Error("cron is required: give an expression such as '0 3 * * *'");
        JobSchedule result = new()
        {
            Cron = map["cron"].Text() ?? "",
            TimeZone = map["timezone"].Text() ?? "",
            Overlap = map["overlap"].Parse(PolicyNames.ParseOverlap) ?? OverlapPolicy.Skip,
            Missed = map["missed"].Parse(PolicyNames.ParseMissedRun) ?? MissedRunPolicy.Run,
        };
        map.Done();
        return result;
    }

    private static RestartPolicy Restart(Field policy, Field restart)
    {
        if (!policy.IsPresent) return restart.Text() is { } text ? FromRestart(restart, text) : new RestartPolicy();
        if (restart.IsPresent) restart.Warn("this has no effect: deploy.restart_policy takes precedence");
        FieldMap map = policy.Map();
        RestartPolicy result = new()
        {
            Condition = map["condition"].UnlessEmpty().Parse(ConditionOf) ?? RestartCondition.Any,
            Delay = map["delay"].Duration() ?? RestartPolicy.DefaultDelay,
            MaxAttempts = map["max_attempts"].Number() ?? 0,
            Window = map["window"].Duration() ?? TimeSpan.Zero,
        };
        map.Done();
        return result;
    }

    /// <summary>Compose also takes the words of <c>restart</c> here.</summary>
    private static Result<RestartCondition> ConditionOf(string text) => text switch
    {
        "always" or "unless-stopped" => RestartCondition.Any,
        "no" => RestartCondition.None,
        _ => PolicyNames.ParseRestartCondition(text),
    };

    private static RestartPolicy FromRestart(Field field, string text)
    {
        const string OnFailure = "on-failure";
        switch (text)
        {
            case "no" or "false":
                return new RestartPolicy { Condition = RestartCondition.None };
            case "always" or "unless-stopped":
                return new RestartPolicy();
            case OnFailure:
                return new RestartPolicy { Condition = RestartCondition.OnFailure };
            default:
                bool isLimited = text.StartsWith(OnFailure + ":", StringComparison.Ordinal);
                if (isLimited && int.TryParse(text.AsSpan(OnFailure.Length + 1), out int attempts) && attempts >= 0)
                    return new RestartPolicy { Condition = RestartCondition.OnFailure, MaxAttempts = attempts };
                field.Error($"'{text}' is not allowed: \"no\", always, unless-stopped, on-failure, on-failure:ATTEMPTS");
                return new RestartPolicy();
        }
    }

    /// <param name="platform">Such as <c>linux/arm64/v8</c>.</param>
    private static Placement Placement(Field field, Field platform)
    {
        FieldMap map = field.Map();
        List<string> spread = [];
        foreach (Field item in map["preferences"].Items())
        {
            FieldMap preference = item.Map();
            if (preference["spread"].Text() is { } key)
            {
                if (IsLabel(key)) spread.Add(key);
                else preference["spread"].Warn(
                    "this has no effect: tasks are always spread over nodes, and beyond that only over "
                        + "node.labels.NAME and engine.labels.NAME");
            }

            preference.Done();
        }

        Placement result = new()
        {
            Constraints = map["constraints"].Texts().Concat(PlatformOf(platform)).ToValueList(),
            SpreadOver = spread.ToValueList(),
            MaxReplicasPerNode = map["max_replicas_per_node"].Number() ?? 0,
        };
        map.Done();
        return result;
    }

    private static bool IsLabel(string key) =>
        key.StartsWith(ConstraintExpression.NodeLabelPrefix, StringComparison.OrdinalIgnoreCase)
        || key.StartsWith(ConstraintExpression.EngineLabelPrefix, StringComparison.OrdinalIgnoreCase);
}
