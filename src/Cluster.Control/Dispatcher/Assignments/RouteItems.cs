using Cluster.Control.Routes;
using Cluster.Model.Hashing;
using Cluster.Model.Routes;

namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// Builds the items that every node's proxy needs: the routes of each service, and the secrets of sites.
/// </summary>
internal static class RouteItems
{
    /// <param name="present">The items before the change.</param>
    public static bool MayChange(StoreView view, Change change, ItemGroup present) => change.Row switch
    {
        ServiceRecord => RoutedSpec(view, change.Before) != RoutedSpec(view, change.After),
        ClusterRecord cluster => cluster.Routes.ReadsTraefikLabels || cluster.Routes.DashboardHost.Length > 0 || !present.Items.IsEmpty,
        SecretRecord secret => secret.Kind == SecretKind.Secret && !present.Items.IsEmpty,
        _ => false,
    };

    public static ItemGroup Build(StoreView view)
    {
        RouteTable table = RouteCommands.TableOf(view);
        if (table.Services.IsEmpty) return ItemGroup.Empty;
        IEnumerable<AssignmentItem> secrets = table.Services.SelectMany(static service => service.Routes)
            .SelectMany(static route => new[] { route.Certificate, route.Key })
            .Concat(table.CertifiedHosts.Select(SiteFile.NameOf)).Append(SiteFile.Challenge)
            .Distinct(StringComparer.Ordinal)
            .Select(name => view.FindSecretByName(SecretKind.Secret, name)).OfType<SecretRecord>().Select(Of);
        return new([.. table.Services.Select(Of).Concat(secrets).OrderBy(static item => item.Key)]);
    }

    private static ServiceSpec? RoutedSpec(StoreView view, object? row) =>
        row is ServiceRecord { Removing: false } service
        && RouteTable.DependsOn(service.Spec, RouteCommands.SettingsOf(view).ReadsTraefikLabels) ? service.Spec
        : null;

    private static AssignmentItem Of(ServiceRoutes service) =>
        new(new(AssignmentKind.Routes, service.Id.Value), AssignmentDigest.Of(service), service);

    private static AssignmentItem Of(SecretRecord secret)
    {
        SiteFile file = new(new SecretId(AssignmentDigest.ForProxy(secret.Id.Value)), secret.Name, secret.Content);
        return new(AssignmentKey.Of(file.Id), AssignmentDigest.ForProxy(AssignmentDigest.Of(secret)), file);
    }
}
