namespace Cluster.Network.Ipvs;

/// <summary>Configures IPVS in the calling thread's network namespace. For one thread at a time.</summary>
internal sealed class IpvsSocket : NetlinkSocket
{
    /// <summary>
    /// The mark of a short-lived probe service. A balancer removes the service if this process exits while it exists.
    /// </summary>
    private const uint TrialMark = 0x69ffffff;

    private readonly IpvsMessages _messages;

    private IpvsSocket()
        : base(NetlinkProtocol.Generic) =>
        _messages = new IpvsMessages(
            List("find IPVS", GenericMessages.Find(NextSequence(), IpvsMessages.FamilyName), GenericMessages.Control, GenericMessages.ParseFamily)[
                0]);

    /// <summary>
    /// Returns null if the kernel's IPVS is missing or incomplete. If IPVS is a module, this call loads it.
    /// </summary>
    /// <param name="obstacle">The part that does not work, if IPVS is incomplete.</param>
    public static IpvsSocket? TryOpen(out string? obstacle)
    {
        obstacle = null;
        IpvsSocket? ipvs = null;
        try
        {
            ipvs = new IpvsSocket();
            Configure();
            IpvsService trial = new(TrialMark, []);
            ipvs.Add(trial);
            ipvs.Delete(trial);
            return ipvs;
        }
        catch (NetlinkException e) when (ipvs is null && e.Error == NetlinkException.NoSuchFile)
        {
            return null;
        }
        catch (IOException e)
        {
            ipvs?.Dispose();
            obstacle = e.Message;
            return null;
        }
    }

    /// <summary>Lets IPVS write its choice into conntrack, and choose again when a client's earlier destination is inactive.</summary>
    public static void Configure()
    {
        DeviceSettings.SetIpvs("conntrack", "1");
        DeviceSettings.SetIpvs("expire_nodest_conn", "1");
    }

    /// <summary>Returns the services that are defined by a mark.</summary>
    public IReadOnlyList<IpvsService> Services() =>
        [.. List("list the services of IPVS", _messages.ListServices(NextSequence()), _messages.Type, IpvsMessages.ParseMark).Where(mark => mark != 0)
            .Select(mark => new IpvsService(mark, Destinations(mark).ToValueList()))];

    /// <summary>Succeeds if the service already exists.</summary>
    public void Add(IpvsService service) =>
        Change("add a service to IPVS", _messages.AddService(NextSequence(), service.Mark), NetlinkException.Exists);

    public void Delete(IpvsService service) => Change("delete a service from IPVS", _messages.RemoveService(NextSequence(), service.Mark));

    public void Set(IpvsService service, IpvsDestination destination, bool isNew) =>
        Change($"add the destination {destination.Address} to IPVS", _messages.PutDestination(NextSequence(), service.Mark, destination, isNew));

    public void Delete(IpvsService service, IpvsDestination destination) =>
        Change($"remove the destination {destination.Address} from IPVS", _messages.RemoveDestination(NextSequence(), service.Mark, destination));

    private IReadOnlyList<IpvsDestination> Destinations(uint mark) =>
        List("list the destinations of IPVS", _messages.ListDestinations(NextSequence(), mark), _messages.Type, IpvsMessages.ParseDestination);
}
