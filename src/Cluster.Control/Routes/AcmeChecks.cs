using Cluster.Model.Routes;

namespace Cluster.Control.Routes;

/// <summary>Checks that the cluster has what its ACME settings need.</summary>
internal static class AcmeChecks
{
    public static ClusterError? Check(StoreView view, AcmeOptions options)
    {
        if (options == RouteCommands.SettingsOf(view).Acme)
        {
            return null;
        }

        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return FeatureLevels.TooLow("ACME cannot use a DNS provider, a profile or external account binding");
        }

        if (options.FindProblem() is { } problem)
        {
            return ClusterError.Invalid(problem);
        }

        bool isMissing =
            options.DnsSecret.Length > 0 && view.FindSecretByName(SecretKind.Secret, options.DnsSecret) is null;
        return isMissing
            ? ClusterError.FailedPrecondition(
                $"--acme-dns-secret: secret {options.DnsSecret} does not exist: 'cluster secret create' stores it"
            )
            : null;
    }

    /// <summary>Refuses to remove the credentials of the DNS provider.</summary>
    public static ClusterError? Removal(StoreView view, SecretRecord file) =>
        file.Kind == SecretKind.Secret && file.Name == RouteCommands.SettingsOf(view).Acme.DnsSecret
            ? ClusterError.FailedPrecondition(
                $"secret {file.Name} is in use by the ACME DNS provider: see 'cluster route config'"
            )
            : null;
}
