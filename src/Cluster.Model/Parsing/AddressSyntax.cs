using Cluster.Model.Addresses;

namespace Cluster.Model.Parsing;

/// <summary>Parses addresses and subnets from user input. An empty string parses as none.</summary>
public static class AddressSyntax
{
    public static Result<NetworkAddress> Address(string text) =>
        NetworkAddress.TryParse(text, out NetworkAddress address)
            ? address : ClusterError.Invalid($"'{text}' is not an IP address, such as 10.0.1.254");

    public static Result<Subnet> Range(string text) => Subnet.TryParse(text, out Subnet subnet)
        ? subnet
        : ClusterError.Invalid($"'{text}' is not a subnet: write its first address and the length of the prefix, such as 10.0.1.0/24");

    /// <summary>Parses a value of <c>--aux-address</c>: <c>name=address</c>.</summary>
    public static Result<AuxiliaryAddress> Auxiliary(string text)
    {
        int equals = text.IndexOf('=', StringComparison.Ordinal);
        if (equals <= 0 || equals == text.Length - 1) return ClusterError.Invalid($"'{text}' is not a name and an address: write router=10.0.1.254");
        Result<NetworkAddress> address = Address(text[(equals + 1)..]);
        return address.Error is { } error ? error : new AuxiliaryAddress(text[..equals], address.Value);
    }
}
