using Cluster.Model.Addresses;
using Cluster.Model.Specs;

namespace Cluster.DockerFormat.Reading;

/// <summary>Reads a network spec from Docker's format.</summary>
public static class NetworkReader
{
    /// <returns>The spec, and whether the network is local to this machine.</returns>
    public static (NetworkSpec Spec, bool IsLocal) Read(JsonObject body) => Read(new JsonFields(body));

    public static (NetworkSpec Spec, bool IsLocal) Read(JsonFields json)
    {
        string name = json.Text("Name"), driver = json.Text("Driver");
        bool isLocal = driver is "" or "default" or NetworkJson.LocalDriver;
        if (driver != NetworkJson.Driver && !isLocal)
        {
            throw ApiException.Invalid(
                $"unknown Driver '{driver}': {NetworkJson.Driver} creates a cluster network, "
                    + $"{NetworkJson.LocalDriver} a local one");
        }

        json.Only("Scope", isLocal ? NetworkJson.LocalScope : NetworkJson.Scope);
        json.Flag("CheckDuplicate"); // a name is one network's alone anyway
        if (json.FlagOrNull("EnableIPv4") == false) throw ApiException.Invalid("EnableIPv4: networks always have IPv4");
        JsonFields addresses = json.Object("IPAM");
        addresses.Only("Driver", "default");
        NetworkSpec spec = new()
        {
            Name = name,
            Labels = json.Map("Labels"),
            IsDualStack = json.Flag("EnableIPv6"),
            IsInternal = json.Flag("Internal"),
            IsAttachable = json.Flag("Attachable"),
        };
        foreach (JsonFields range in addresses.Objects("Config")) spec = WithRange(spec, range);
        foreach ((string option, string value) in json.Map("Options").Items)
            spec = NetworkOptionSyntax.Apply(spec, option, value).OrRefuse("Options");
        json.RefuseRest();
        return (spec, isLocal);
    }

    private static NetworkSpec WithRange(NetworkSpec spec, JsonFields range)
    {
        spec = SubnetSyntax.Add(spec, range.Text("Subnet")).OrRefuse(range.PathOf("Subnet"));
        if (range.Text("Gateway") is { Length: > 0 } gateway)
        {
            NetworkAddress address = AddressSyntax.Address(gateway).OrRefuse(range.PathOf("Gateway"));
            spec = address.IsV4 ? spec with { Gateway = address } : spec with { Ipv6Gateway = address };
        }

        if (range.Text("IPRange") is { Length: > 0 } part)
        {
            Subnet addresses = AddressSyntax.Range(part).OrRefuse(range.PathOf("IPRange"));
            spec = addresses.First.IsV4 ? spec with { IpRange = addresses } : spec with { Ipv6Range = addresses };
        }

        return spec with
        {
            AuxiliaryAddresses =
            [
                .. spec.AuxiliaryAddresses,
                .. range.Map("AuxiliaryAddresses").Items.Select(pair => new AuxiliaryAddress(
                    pair.Key, AddressSyntax.Address(pair.Value).OrRefuse(range.PathOf("AuxiliaryAddresses")))),
            ],
        };
    }
}
