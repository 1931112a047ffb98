namespace Cluster.Store;

/// <summary>
/// The tables, in the order in which changes, entries and snapshots list their records. Each is declared in
/// <c>Kinds/</c>.
/// </summary>
public enum Table
{
    Cluster,
    Nodes,
    Services,
    Templates,
    Tasks,
    PortClaims,
    RestartHistories,
    Requests,
    Networks,
    AddressClaims,
    PublishedPorts,
    Secrets,
    Stacks,
    Revisions,
    VolumeClaims,
    Volumes,
    CsiVolumes,
    Problems,
    AlertReceivers,
    Alerts,
    AlertSilences,
    Identities,
    RevokedNames,
    AuditEntries,
    RemovedNodes,
    LoginTickets,
    SlotAddresses,
    Teams,
    NameOwners,
}
