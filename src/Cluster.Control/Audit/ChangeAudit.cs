using Cluster.Model.Alerts;
using Cluster.Model.Audit;
using Cluster.Model.Csi;

namespace Cluster.Control.Audit;

/// <summary>
/// Adds an entry to the audit trail for each change that a person makes, in the transaction of that change. It names
/// the objects and the settings that people ask about most, but no other values, because specs can hold passwords.
/// </summary>
public static class ChangeAudit
{
    /// <summary>The first of these types that a command has changed is its target, unless the operation names one.</summary>
    private static readonly string[] Types =
    [
        "stack",
        "service",
        "secret",
        "config",
        "network",
        "volume",
        "node",
        "cluster",
    ];

    /// <summary>Returns the command, followed by its entry if the actor is a person.</summary>
    /// <param name="actor">The requester.</param>
    /// <param name="operation">Such as <c>service.update</c>, or null if the command has no name.</param>
    /// <param name="command">The command.</param>
    public static Func<WorkingTransaction, Result<T>> Around<T>(
        string actor,
        string? operation,
        Func<WorkingTransaction, Result<T>> command
    )
    {
        if (!IsPerson(actor))
        {
            return command;
        }

        return transaction =>
        {
            Result<T> result = command(transaction);
            if (result.IsOk && !transaction.IsEmpty)
            {
                Record(transaction, operation);
            }

            return result;
        };
    }

    public static bool IsPerson(string actor) =>
        actor.StartsWith("user:", StringComparison.Ordinal) || actor.StartsWith("local:", StringComparison.Ordinal);

    private static void Record(WorkingTransaction transaction, string? operation)
    {
        bool hasOwnEntry = transaction.GetAuditEntry(AuditCommands.IdOf(transaction)) is not null;
        if (hasOwnEntry || !AuditCommands.IsKept(transaction))
        {
            return;
        }

        string? namedType = operation?.Split('.')[0];
        List<ChangedObject> objects =
        [
            .. transaction
                .Changes.Select(Describe)
                .OfType<ChangedObject>()
                .Distinct()
                .OrderBy(one => one.Type == namedType ? -1 : Array.IndexOf(Types, one.Type)),
        ];
        ChangedObject? target = objects.FirstOrDefault() ?? FindServiceOfTasks(transaction);
        IEnumerable<string> details = objects
            .Skip(1)
            .Select(static one => one.Facts.Length == 0 ? one.Label : $"{one.Label} ({one.Facts})")
            .Prepend(target?.Facts ?? "")
            .Where(static text => text.Length > 0);
        string action = operation ?? $"{target?.Type ?? "cluster"}.update";
        AuditEntry entry = AuditCommands.EntryOf(transaction, AuditKind.Change, action, target?.Label ?? "");
        AuditCommands.Append(transaction, entry with { Detail = string.Join("; ", details) });
    }

    /// <summary>Describes a command that changes only tasks, such as their restart around the restore of a volume.</summary>
    private static ChangedObject? FindServiceOfTasks(WorkingTransaction transaction)
    {
        TaskRecord? task = transaction
            .Changes.Select(static change => change.Row)
            .OfType<TaskRecord>()
            .FirstOrDefault();
        ServiceRecord? service = task is null ? null : transaction.GetService(task.ServiceId);
        return service is null ? null : new("service", service.Spec.Name, "its tasks");
    }

    private static ChangedObject? Describe(Change change) =>
        change.Row switch
        {
            StackRecord { CloneInfo: { } clone } stack => new("stack", stack.Name, FactsOf(clone)),
            StackRecord stack => new("stack", stack.Name),
            ServiceRecord service => new(
                "service",
                service.Spec.Name,
                FactsOf(service, change.Before as ServiceRecord)
            ),
            SecretRecord file => new(file.Kind == SecretKind.Secret ? "secret" : "config", file.Name),

            // Its allocation cursor moves with each address.
            NetworkRecord network when change.Before is null || change.IsDeletion => new("network", network.Spec.Name),
            VolumeRecord volume => new("volume", volume.Name),
            CsiVolume volume => new("volume", volume.Name),
            ReceiverRecord receiver => new("receiver", receiver.Name, receiver.Spec.TypeName),
            SilenceRecord silence => new("silence", silence.Id.ToString(), AlertWords.SelectorOf(silence.Spec)),
            NodeRecord node => new("node", node.Spec.Name, FactsOf(node, change.Before as NodeRecord)),
            ClusterRecord cluster => new("cluster", "", FactsOf(cluster, change.Before as ClusterRecord)),
            _ => null,
        };

    private static string FactsOf(ServiceRecord service, ServiceRecord? before)
    {
        if (service.Removing)
        {
            return "removed";
        }

        return Join(
            Changed("image", before?.Spec.Container.Image, service.Spec.Container.Image),
            Changed("replicas", before?.Spec.Replicas, service.Spec.Replicas)
        );
    }

    private static string FactsOf(Model.Clones.CloneInfo clone) =>
        Join([
            clone.IsFromBackup ? "clone of a backup" : $"clone of {clone.Source}",
            clone.Allowances.Outbound ? "outbound access" : "",
            .. clone.Allowances.Networks.Concat(clone.Allowances.Binds).Select(static name => $"allows {name}"),
            .. clone.Routes.Select(static own => $"route {own.Route.Host}"),
        ]);

    private static string FactsOf(NodeRecord node, NodeRecord? before) =>
        Join(
            Changed("role", before?.Spec.Role, node.Spec.Role).ToLowerInvariant(),
            Changed("availability", before?.Spec.Availability, node.Spec.Availability).ToLowerInvariant(),
            before is null || before.Spec.Labels.Equals(node.Spec.Labels) ? "" : "labels"
        );

    private static string FactsOf(ClusterRecord cluster, ClusterRecord? before)
    {
        ValueList<Registry> earlier = before?.Registries ?? [];
        IEnumerable<Registry> changed = cluster.Registries.Except(earlier).Concat(earlier.Except(cluster.Registries));
        return Join([.. changed.Select(static registry => $"registry {registry.Name}").Distinct()]);
    }

    private static string Changed(string field, object? before, object? after)
    {
        if (Equals(before, after))
        {
            return "";
        }

        return before is null ? $"{field} {after}" : $"{field} {before} -> {after}";
    }

    private static string Join(params string[] facts) => string.Join(", ", facts.Where(static fact => fact.Length > 0));

    private sealed record ChangedObject(string Type, string Name, string Facts = "")
    {
        public string Label => Name.Length == 0 ? Type : $"{Type} {Name}";
    }
}
