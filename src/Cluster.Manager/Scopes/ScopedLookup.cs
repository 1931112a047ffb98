using Cluster.Control.Api;
using Cluster.Control.Csi;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.States;

namespace Cluster.Manager.Scopes;

/// <summary>
/// Resolves names, ids and id prefixes as <see cref="Lookup"/> does, as if only the objects existed that the scope sees.
/// Each method passes the full id on, which the handler then cannot take for another object.
/// </summary>
internal static class ScopedLookup
{
    public static ClusterError? ResolveService(this ScopedView view, string text, Action<string> use) =>
        Resolve(
            view,
            "service",
            text,
            use,
            Lookup.Service(view.Store, text),
            view.Store.Services,
            view.Owns,
            static one => one.Id.ToString()
        );

    public static ClusterError? ResolveTask(this ScopedView view, string text, Action<string> use)
    {
        IEnumerable<TaskRecord> own = view.OwnServices.SelectMany(service => view.Store.TasksOfService(service.Id));
        return Resolve(view, "task", text, use, Lookup.Task(view.Store, text), own, view.Owns, static one =>
            one.Id.ToString()
        );
    }

    public static ClusterError? ResolveNetwork(this ScopedView view, string text, Action<string> use) =>
        Resolve(
            view,
            "network",
            text,
            use,
            Lookup.Network(view.Store, text),
            view.Store.Networks,
            view.Sees,
            static one => one.Id.ToString()
        );

    public static ClusterError? ResolveFile(this ScopedView view, SecretKind kind, string text, Action<string> use)
    {
        IEnumerable<SecretRecord> all = view.Store.Secrets.Where(file => file.Kind == kind && !file.IsReplaced);
        Result<SecretRecord> found = Lookup.Secret(view.Store, kind, text);
        return Resolve(view, SecretReferenceSyntax.Name(kind), text, use, found, all, view.Sees, static one =>
            one.Id.ToString()
        );
    }

    public static ClusterError? ResolveStack(this ScopedView view, string text, Action<string> use) =>
        Resolve(
            view,
            "stack",
            text,
            use,
            Lookup.Stack(view.Store, text),
            view.Store.Stacks,
            one => view.Covers(one.Name),
            static one => one.Id.ToString()
        );

    public static ClusterError? ResolveCsiVolume(this ScopedView view, string text, Action<string> use) =>
        Resolve(
            view,
            "cluster volume",
            text,
            use,
            CsiVolumeCommands.Find(view.Store, text),
            [],
            view.Sees,
            static one => one.Id.ToString()
        );

    /// <summary>The methods that take ids let a missing object pass: the request may be the retry of its removal.</summary>
    public static ClusterError? RequireService(this ScopedView view, string id) =>
        view.Store.GetService(new(ScopedView.IdOf(id))) is { } service && !view.Owns(service)
            ? Hidden(view, "service", id)
            : null;

    public static ClusterError? RequireStack(this ScopedView view, string id) =>
        view.Store.GetStack(new(ScopedView.IdOf(id))) is { } stack && !view.Covers(stack.Name)
            ? Hidden(view, "stack", id)
            : null;

    public static ClusterError? RequireNetwork(this ScopedView view, string id) =>
        view.Store.GetNetwork(new(ScopedView.IdOf(id))) is { } network && !view.Owns(network.Spec.Labels)
            ? NotOwned(view, view.Sees(network), "network", network.Spec.Name, id)
            : null;

    public static ClusterError? RequireFile(this ScopedView view, string id) =>
        view.Store.GetSecret(new(ScopedView.IdOf(id))) is { } file && !view.Owns(file.Labels)
            ? NotOwned(view, view.Sees(file), SecretReferenceSyntax.Name(file.Kind), file.Name, id)
            : null;

    public static ClusterError? RequireCsiVolume(this ScopedView view, string id) =>
        view.Store.GetCsiVolume(new(ScopedView.IdOf(id))) is { } volume && !view.Owns(volume.Spec.Labels)
            ? NotOwned(view, view.Sees(volume), "cluster volume", volume.Name, id)
            : null;

    /// <summary>Returns the error of a missing object for one that exists.</summary>
    public static ClusterError Hidden(this ScopedView view, string noun, string text)
    {
        view.OnHidden($"{noun} {text}");
        return NotFound(noun, text);
    }

    private static ClusterError NotFound(string noun, string text) => ClusterError.NotFound($"no such {noun}: {text}");

    private static ClusterError NotOwned(ScopedView view, bool isSeen, string noun, string name, string id) =>
        isSeen
            ? Denial.Of($"{noun} {name} does not belong to these stacks: it can be used, but not changed")
            : Hidden(view, noun, id);

    private static ClusterError? Resolve<T>(
        ScopedView view,
        string noun,
        string text,
        Action<string> use,
        Result<T> found,
        IEnumerable<T> all,
        Func<T, bool> sees,
        Func<T, string> idOf
    )
    {
        if (found.IsOk && sees(found.Value))
        {
            use(idOf(found.Value));
            return null;
        }

        string[] ids =
            text.Length == 0
                ? []
                : [.. all.Where(sees).Select(idOf).Where(id => id.StartsWith(text, StringComparison.Ordinal)).Take(2)];
        switch (ids.Length)
        {
            case 0:
                return found.IsOk ? Hidden(view, noun, text) : NotFound(noun, text);
            case 1:
                use(ids[0]);
                return null;
            default:
                return ClusterError.Invalid($"{noun} {text} is ambiguous (more than one match found); use a longer id");
        }
    }
}
