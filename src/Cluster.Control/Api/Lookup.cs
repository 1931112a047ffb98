using System.Globalization;
using Cluster.Model.Parsing;

namespace Cluster.Control.Api;

/// <summary>
/// Resolves a user's reference to an object: by full id, by exact name, then by id prefix (Swarm's order). A name or
/// prefix that matches several objects returns an error that says so.
/// </summary>
public static class Lookup
{
    public static Result<ServiceRecord> Service(StoreView view, string text)
    {
        if (FullId(text) is { } id && view.GetService(new ServiceId(id)) is { } byId) return byId;
        if (view.FindServiceByName(text) is { } byName) return byName;

        // A user who removed a service may still ask about its tasks.
        if (view.Services.Where(s => s.Spec.Name == text).MaxBy(s => s.Meta.Version) is { } removedLast) return removedLast;
        return Only(view.Services.Where(s => HasPrefix(s.Id.ToString(), text)), "service", text);
    }

    /// <param name="text">An id, an id prefix, a name, or <c>self</c>.</param>
    /// <param name="self">The node that answers the request, or none if <c>self</c> has no meaning.</param>
    public static Result<NodeRecord> Node(StoreView view, string text, NodeId self)
    {
        if (text == "self" && !self.IsNone && view.GetNode(self) is { } own) return own;
        if (FullId(text) is { } id && view.GetNode(new NodeId(id)) is { } byId) return byId;
        if (view.FindNodeByName(text) is { } byName) return byName;
        return Only(view.Nodes.Where(n => HasPrefix(n.Id.ToString(), text)), "node", text);
    }

    public static Result<TaskRecord> Task(StoreView view, string text)
    {
        if (FullId(text) is { } id && view.GetTask(new TaskId(id)) is { } byId) return byId;
        if (TaskAt(view, text) is { } byPlace) return byPlace;

        // Ids sort like their text, so a prefix is a range and no scan of all tasks is needed.
        if (text.Length is 0 or > Base36.Digits128 || !Base36.TryParse(text.PadRight(Base36.Digits128, '0'), out UInt128 first))
            return NotFound("task", text);
        IEnumerable<TaskRecord> from = first == 0 ? view.Tasks : view.TasksAfter(new TaskId(first - 1));
        return Only(from.TakeWhile(t => HasPrefix(t.Id.ToString(), text)), "task", text);
    }

    public static Result<NetworkRecord> Network(StoreView view, string text)
    {
        if (FullId(text) is { } id && view.GetNetwork(new NetworkId(id)) is { } byId) return byId;
        if (view.FindNetworkByName(text) is { } byName) return byName;
        return Only(view.Networks.Where(n => HasPrefix(n.Id.ToString(), text)), "network", text);
    }

    /// <summary>Finds a secret or a config, ignoring the other kind.</summary>
    public static Result<SecretRecord> Secret(StoreView view, SecretKind kind, string text)
    {
        if (FullId(text) is { } id && view.GetSecret(new SecretId(id)) is { } byId && byId.Kind == kind) return byId;
        if (view.FindSecretByName(kind, text) is { } byName) return byName;
        return Only(
            view.Secrets.Where(f => f.Kind == kind && !f.IsReplaced && HasPrefix(f.Id.ToString(), text)), SecretReferenceSyntax.Name(kind), text);
    }

    public static Result<StackRecord> Stack(StoreView view, string text)
    {
        if (FullId(text) is { } id && view.GetStack(new StackId(id)) is { } byId) return byId;
        if (view.FindStackByName(text) is { } byName) return byName;
        return Only(view.Stacks.Where(s => HasPrefix(s.Id.ToString(), text)), "stack", text);
    }

    /// <summary>
    /// Resolves SERVICE.SLOT, or SERVICE.NODE for a global service, as shown in lists. Returns the slot's current task
    /// (of two, the running one), or else its newest.
    /// </summary>
    private static TaskRecord? TaskAt(StoreView view, string text)
    {
        int dot = text.LastIndexOf('.');
        if (dot < 0 || view.FindServiceByName(text[..dot]) is not { } service) return null;
        string place = text[(dot + 1)..];
        return view.TasksOfService(service.Id)
            .Where(task => place == (task.SlotNode.IsNone ? task.Slot.ToString(CultureInfo.InvariantCulture) : task.SlotNode.ToString()))
            .MaxBy(task => (task.IsCurrent(), task.IsCurrent() && task.Status.State == TaskState.Running, task.Meta.CreatedVersion));
    }

    internal static ClusterError NotFound(string noun, string text) => ClusterError.NotFound($"no such {noun}: {text}");

    private static UInt128? FullId(string text) => Base36.TryParse(text, out UInt128 value) ? value : null;

    private static bool HasPrefix(string id, string text) => text.Length > 0 && id.StartsWith(text, StringComparison.Ordinal);

    private static Result<TRecord> Only<TRecord>(IEnumerable<TRecord> found, string noun, string text)
    {
        List<TRecord> first = [.. found.Take(2)];
        return first.Count switch
        {
            0 => NotFound(noun, text),
            1 => first[0],
            _ => ClusterError.Invalid($"{noun} {text} is ambiguous (more than one match found); use a longer id"),
        };
    }
}
