using Cluster.Api.V1;
using Cluster.Model.Specs;

namespace Cluster.Cli.Settings;

/// <summary>What <c>registry login</c> stores for a registry besides logins.</summary>
internal static class RegistrySettings
{
    public static SettingTable<Registry> Table { get; } =
        new SettingTable<Registry>()
            .List("mirror", help: null, static registry => registry.Mirrors, SetMirrors)
            .Switch(
                "insecure",
                help: null,
                static registry => registry.Insecure,
                static (registry, isOn) => registry.Insecure = isOn
            )
            .Text(
                "ca-cert",
                help: null,
                static registry => SettingText.OfCertificates(registry.Roots),
                static (registry, pem) => registry.Roots = SettingText.CheckCertificates(pem)
            );

    private static void SetMirrors(Registry registry, ValueList<string> mirrors)
    {
        registry.Mirrors.Clear();
        registry.Mirrors.Add(mirrors.Select(static mirror => RepositoryPrefix.ParseMirror(mirror).OrFail().ToString()));
    }
}
