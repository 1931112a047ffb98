namespace Cluster.Api.Codec;

public static class RegistryCodec
{
    /// <summary>Includes the password.</summary>
    public static V1.Registry ToProto(this Registry model) => new()
    {
        Name = model.Name, User = model.User, Password = model.Password, Roots = model.Roots, Mirrors = { model.Mirrors },
        Insecure = model.IsInsecure,
    };

    /// <summary>Omits the password, for responses to users.</summary>
    public static V1.Registry ToPublicProto(this Registry model) => (model with { Password = "" }).ToProto();

    public static Registry ToModel(this V1.Registry proto) => new()
    {
        Name = proto.Name, User = proto.User, Password = proto.Password, Roots = proto.Roots, Mirrors = proto.Mirrors.ToValueList(),
        IsInsecure = proto.Insecure,
    };
}
