using Cluster.Model.Addresses;
using Cluster.Model.Members;
using Cluster.Store.Kinds;

namespace Cluster.Store;

/// <summary>Queries for networks, their allocations, and the users of a network, secret or config.</summary>
public abstract partial class StoreView
{
    public IEnumerable<NetworkRecord> Networks => Rows(NetworkRows.Kind).All;

    public NetworkRecord? GetNetwork(NetworkId id) => Rows(NetworkRows.Kind).Get(id);

    public NetworkRecord? FindNetworkByName(string name) => Index(NetworkRows.ByName).Get(new(name));

    public NetworkRecord? FindNetworkByVni(int vni) => Index(NetworkRows.ByVni).Get(vni);

    /// <summary>The networks ordered by their lowest address, for finding a free range between them.</summary>
    public IEnumerable<NetworkRecord> NetworksBySubnet => Index(NetworkRows.BySubnet).All;

    /// <summary>Returns the first network that overlaps the subnet.</summary>
    public NetworkRecord? FindNetworkOverlapping(Subnet subnet) => NetworksBySubnet.FirstOrDefault(network => network.Subnet.Overlaps(subnet));

    public IEnumerable<AddressClaim> AddressClaims => Rows(AddressClaimRows.Kind).All;

    public AddressClaim? GetAddressClaim(AttachedAddress key) => Rows(AddressClaimRows.Kind).Get(key);

    /// <summary>Ordered by address.</summary>
    public IEnumerable<AddressClaim> AddressClaimsOfNetwork(NetworkId id) =>
        Rows(AddressClaimRows.Kind).Range(new(id, default), new(id, new(UInt128.MaxValue)));

    /// <summary>
    /// Returns the addresses from first to last, inclusive, that are free at the time of the call, lowest first. The
    /// enumeration is lazy and costs one step per allocated address, so start after the last allocated one and take
    /// several from one enumeration.
    /// </summary>
    public IEnumerable<NetworkAddress> FreeAddresses(NetworkId id, NetworkAddress first, NetworkAddress last) =>
        first.CompareTo(last) > 0 ? [] : Gaps(Rows(AddressClaimRows.Kind).Range(new(id, first), new(id, last)), first.Value, last.Value);

    public IEnumerable<SlotAddress> SlotAddresses => Rows(SlotAddressRows.Kind).All;

    public SlotAddress? GetSlotAddress(SlotAddressKey key) => Rows(SlotAddressRows.Kind).Get(key);

    public IEnumerable<SlotAddress> SlotAddressesOfService(string service) =>
        Rows(SlotAddressRows.Kind).Range(new("", service, int.MinValue), new("", service, int.MaxValue));

    public IEnumerable<SlotAddress> SlotAddressesOfNetwork(string network) =>
        Index(SlotAddressRows.ByNetwork).Range(new(new(network), new("", "", int.MinValue)), new(new(network), new("", "\uffff", 0)));

    /// <summary>Ordered by protocol, then by port.</summary>
    public IEnumerable<PublishedPort> PublishedPorts => Rows(PublishedPortRows.Kind).All;

    public PublishedPort? GetPublishedPort(PublishedPortKey key) => Rows(PublishedPortRows.Kind).Get(key);

    /// <summary>
    /// Whether a service or an unfinished task is on the network, or any of its addresses is still allocated.
    /// </summary>
    public bool IsNetworkUsed(NetworkId id) => AddressClaimsOfNetwork(id).Any() || TemplatesOf(id).Any(template => IsTemplateActive(template.Id));

    /// <summary>The services that are on the network now; tasks of an earlier spec may be too.</summary>
    public IEnumerable<ServiceRecord> ServicesOfNetwork(NetworkId id) => TemplatesOf(id).SelectMany(template => ServicesOfTemplate(template.Id));

    /// <summary>Whether a service or an unfinished task uses the secret or config.</summary>
    public bool IsSecretUsed(SecretId id) => TemplatesOf(id).Any(template => IsTemplateActive(template.Id));

    /// <summary>The services that use the secret or config now; tasks of an earlier spec may do so too.</summary>
    public IEnumerable<ServiceRecord> ServicesOfSecret(SecretId id) => TemplatesOf(id).SelectMany(template => ServicesOfTemplate(template.Id));

    /// <summary>Whether a service or a stack would need the secret or config for a rollback.</summary>
    public bool IsSecretOfBefore(SecretId id) =>
        Index(RevisionRows.BySecret).Range(new(id, default), new(id, new(UInt128.MaxValue, int.MaxValue))).Any();

    private IEnumerable<TaskTemplate> TemplatesOf(NetworkId id) =>
        Index(TemplateRows.ByNetwork).Range(new(id, default), new(id, new(UInt128.MaxValue)));

    public IEnumerable<TaskTemplate> TemplatesOf(SecretId id) => Index(TemplateRows.BySecret).Range(new(id, default), new(id, new(UInt128.MaxValue)));

    private static IEnumerable<NetworkAddress> Gaps(IEnumerable<AddressClaim> taken, UInt128 next, UInt128 last)
    {
        foreach (AddressClaim claim in taken)
        {
            for (; next < claim.Key.Address.Value; next++) yield return new(next);
            next++;
        }

        for (; next <= last; next++) yield return new(next);
    }
}
