using System.Globalization;

namespace Cluster.Model.Specs;

/// <summary>
/// A node resource that the kernel does not account for, such as GPUs or licences. A node has either an amount or a
/// list of named items. A service reserves an amount, which is allocated to each of its tasks.
/// </summary>
/// <param name="Kind">A name chosen by the nodes' operators, such as <c>gpu</c>, or a kind of CDI device.</param>
/// <param name="Amount">The number of unnamed items.</param>
/// <param name="Names">The name of each item, such as a GPU's UUID. Empty for unnamed items.</param>
public sealed record GenericResource(string Kind, long Amount, ValueList<string> Names)
{
    public GenericResource(string kind, long amount)
        : this(kind, amount, [])
    {
    }

    public long Count => Names.IsEmpty ? Amount : Names.Count;

    /// <summary>Whether the kind is one of the Container Device Interface, such as <c>nvidia.com/gpu</c>.</summary>
    public bool IsDevice => Kind.Contains('/', StringComparison.Ordinal);

    /// <summary>The CDI names of the allocated devices.</summary>
    public IEnumerable<string> DeviceNames() => IsDevice ? Names.Select(name => $"{Kind}={name}") : [];

    /// <summary>The environment variable that tells a container its allocation, named as in Swarm.</summary>
    public string Variable =>
        $"DOCKER_RESOURCE_{Kind.ToUpperInvariant()}={(Names.IsEmpty ? Amount.ToString(CultureInfo.InvariantCulture) : string.Join(',', Names))}";

    /// <summary>Formats the resource as in <c>--generic-resource</c>.</summary>
    public override string ToString() => Names.IsEmpty
        ? string.Create(CultureInfo.InvariantCulture, $"{Kind}={Amount}")
        : string.Join(',', Names.Select(name => $"{Kind}={name}"));
}
