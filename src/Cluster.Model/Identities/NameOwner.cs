using System.Diagnostics.CodeAnalysis;

namespace Cluster.Model.Identities;

/// <summary>
/// The stack that has a volume or an image whose name would also fit another stack. Like those objects, it outlives the stack.
/// Stored from <see cref="FeatureLevels.Fourth"/> on.
/// </summary>
public sealed record NameOwner(OwnedName Key, string Stack);

/// <param name="Text">The object as a grant would name it, such as <c>volume:shop_test_data</c> or, for all slots, <c>volume:shop_db_*</c>.</param>
[SuppressMessage("Design", "CA1036", Justification = "Only the store orders keys.")]
public readonly record struct OwnedName(string Text) : IComparable<OwnedName>
{
    public static OwnedName Of(GrantKind kind, string name) => new($"{new Grant(kind, name)}");

    public int CompareTo(OwnedName other) => string.CompareOrdinal(Text, other.Text);
}
