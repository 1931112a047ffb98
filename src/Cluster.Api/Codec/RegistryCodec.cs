namespace Cluster.Api.Codec;

public static class RegistryCodec
{
    /// <summary>Includes the password.</summary>
    public static V1.Registry ToProto(this Registry model) => new()
    {
        Name = model.Name, User = model.User, Password = model.Password, Roots = model.Roots, Mirrors = { model.Mirrors },
        Insecure = model.IsInsecure, Logins = { model.Logins.Select(ToProto) },
    };

    /// <summary>Omits the passwords, for responses to users.</summary>
    public static V1.Registry ToPublicProto(this Registry model) =>
        (model with { Password = "", Logins = model.Logins.Select(static login => login with { Password = "" }).ToValueList() }).ToProto();

    public static Registry ToModel(this V1.Registry proto) => new()
    {
        Name = proto.Name, User = proto.User, Password = proto.Password, Roots = proto.Roots, Mirrors = proto.Mirrors.ToValueList(),
        IsInsecure = proto.Insecure, Logins = proto.Logins.Select(ToModel).ToValueList(),
    };

    /// <summary>Includes the password.</summary>
    public static V1.RegistryLogin ToProto(this RegistryLogin model) => new()
    {
        Repository = model.Repository, User = model.User, Password = model.Password, CredentialHelper = model.CredentialHelper,
        Service = model.Service,
    };

    public static RegistryLogin ToModel(this V1.RegistryLogin proto) => new()
    {
        Repository = proto.Repository, User = proto.User, Password = proto.Password, CredentialHelper = proto.CredentialHelper,
        Service = proto.Service,
    };
}
