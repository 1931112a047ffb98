using Cluster.Control.Api;
using Cluster.Model.Clones;

namespace Cluster.Control.Clones;

/// <summary>What the rules of isolation read, and what they report, while they rewrite specs for one clone.</summary>
internal sealed class IsolationContext
{
    private readonly HashSet<string> _services;
    private readonly List<string> _notes = [];

    /// <param name="added">The services that are about to be deployed, under either name.</param>
    public IsolationContext(StoreView view, StackRecord stack, IEnumerable<ServiceSpec> added)
    {
        View = view;
        Stack = stack;
        Names = new CloneNames(stack);
        IEnumerable<ServiceSpec> present = StackMembers.ServicesOf(view, stack.Name).Select(static one => one.Spec);
        _services = [.. present.Concat(added).Select(service => Names.Of(service.Name))];
    }

    public StoreView View { get; }

    public StackRecord Stack { get; }

    public CloneNames Names { get; }

    public CloneInfo Info => Stack.CloneInfo!;

    /// <summary>A line for each thing that was left out. Renaming makes no note.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>The first thing that can be neither kept nor left out.</summary>
    public ClusterError? Error { get; private set; }

    /// <summary>Returns the clone's counterpart of a service, or null if it has none.</summary>
    public string? FindService(string name)
    {
        // The services of a deployment are stored one by one, so a name of the clone may not exist yet.
        bool isInClone = Names.IsOwn(name) || HasService(Names.Of(name));
        return isInClone ? Names.Of(name) : null;
    }

    public bool HasService(string own) => _services.Contains(own);

    public void Note(ServiceSpec service, string text) => _notes.Add($"{Names.Of(service.Name)}: {text}");

    public void Refuse(ServiceSpec service, string reason) =>
        Error ??= ClusterError.FailedPrecondition($"service {Names.Of(service.Name)}: {reason}");
}
