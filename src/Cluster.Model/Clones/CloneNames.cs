using Cluster.Model.Volumes;

namespace Cluster.Model.Clones;

/// <summary>
/// Names and labels what a clone owns. In a clone <c>try</c> of <c>prod</c>, <c>prod_db</c> becomes <c>try_db</c>, and
/// an external <c>db</c> becomes <c>try__db</c>.
/// </summary>
/// <param name="stack">A clone.</param>
public sealed class CloneNames(StackRecord stack)
{
    /// <summary>The volume label with the id of the clone that has made the volume, and will delete it.</summary>
    public const string OwnerLabel = "cluster.clone";

    private readonly string _prefix = $"{stack.Name}_";
    private readonly string _externalPrefix = $"{stack.Name}__";
    private readonly string _sourcePrefix = stack.CloneInfo!.Source.Length == 0 ? "" : $"{stack.CloneInfo.Source}_";

    /// <summary>The labels that each volume of the clone has. They also turn replication off.</summary>
    public Labels VolumeLabels =>
        Labels
            .Empty.With(StackRecord.Label, stack.Name)
            .With(OwnerLabel, stack.Id.ToString())
            .With(CopyPolicy.CopiesLabel, "1");

    /// <summary>Returns the labels for the copy of a volume.</summary>
    public static Labels Relabel(Labels original, Labels ofClone) =>
        Labels.From(original.Without(CopyPolicy.EveryLabel).Items.SetItems(ofClone.Items));

    public bool IsOwn(string name) => name.StartsWith(_prefix, StringComparison.Ordinal);

    /// <summary>The label alone is not enough: a volume that a user restores from the clone's snapshot inherits it.</summary>
    public bool IsOwnVolume(string name, IReadOnlyDictionary<string, string> labels) =>
        IsOwn(name) && labels.GetValueOrDefault(OwnerLabel) == stack.Id.ToString();

    /// <summary>Decides by the node's last report, which may be truncated.</summary>
    public bool MayHaveVolumesOn(NodeRecord node) =>
        !node.Status.HasLeft
        && (node.Description.Inventory.HasAnyWithPrefix(_prefix) || node.Description.MayHaveUnlisted(_prefix + '~'));

    public bool IsOfSource(string name) => name.StartsWith(_sourcePrefix, StringComparison.Ordinal);

    /// <summary>Returns the clone's name for an object. One of its own names stays as it is.</summary>
    public string Of(string name)
    {
        if (IsOwn(name))
        {
            return name;
        }

        return IsOfSource(name) ? _prefix + name[_sourcePrefix.Length..] : _externalPrefix + name;
    }

    /// <summary>Reverses <see cref="Of"/>.</summary>
    public string OriginalOf(string own) =>
        own.StartsWith(_externalPrefix, StringComparison.Ordinal) ? ShortOf(own) : _sourcePrefix + ShortOf(own);

    /// <summary>Returns one of the clone's names as a Compose file has it.</summary>
    public string ShortOf(string own) => own[_prefix.Length..].TrimStart('_');
}
