using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

internal static class ServiceRows
{
    /// <summary>Indexes services by name, except those being removed, whose names are free.</summary>
    public static readonly KeyIndex<NameKey, ServiceRecord> ByName = new(static row => row.Removing ? null : new(row.Spec.Name), isUnique: true);

    /// <summary>Indexes services by the template that their new tasks get.</summary>
    public static readonly KeyIndex<PairKey<TemplateId, ServiceId>, ServiceRecord> ByTemplate = new(static row => new(row.Template, row.Id));

    /// <summary>Indexes services by the template that their added tasks get while the new one is held back.</summary>
    public static readonly KeyIndex<PairKey<TemplateId, ServiceId>, ServiceRecord> ByGateTemplate = new(
        static row => row.Gate is { Previous.IsNone: false } gate ? new PairKey<TemplateId, ServiceId>(gate.Previous, row.Id) : null);

    public static readonly RowKind<ServiceId, ServiceRecord> Kind = new(Table.Services, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ByName, ByTemplate, ByGateTemplate],
    };
}

/// <summary>Earlier revisions of services and stacks.</summary>
internal static class RevisionRows
{
    /// <summary>Indexes revisions by the secrets and configs that a rollback would need.</summary>
    public static readonly ReferenceIndex<PairKey<SecretId, RevisionKey>, Revision> BySecret = new(static row =>
        row.Secrets.Concat(row.Services.SelectMany(static service => service.Container.Secrets).Select(static file => file.Id))
            .Select(file => new PairKey<SecretId, RevisionKey>(file, row.Key)));

    public static readonly RowKind<RevisionKey, Revision> Kind = new(Table.Revisions, static row => row.Key) { Indexes = [BySecret] };
}

internal static class StackRows
{
    public static readonly KeyIndex<NameKey, StackRecord> ByName = new(static row => new(row.Name), isUnique: true);

    public static readonly RowKind<StackId, StackRecord> Kind = new(Table.Stacks, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ByName],
    };
}
