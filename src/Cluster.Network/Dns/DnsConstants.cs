namespace Cluster.Network.Dns;

/// <summary>The record types that are handled here. Others pass through as numbers.</summary>
internal enum DnsType : ushort
{
    None = 0,
    Address = 1,
    Pointer = 12,
    Ipv6Address = 28,
    Options = 41,
}

/// <summary>The DNS response code.</summary>
internal enum DnsOutcome : byte
{
    Success = 0,
    FormatError = 1,
    ServerFailure = 2,
    NoSuchName = 3,
    NotImplemented = 4,
    Refused = 5,
}
