using Cluster.Control.Routes;
using Cluster.Model.Backups;
using Cluster.Model.Routes;

namespace Cluster.Control.Production;

/// <summary>Says what a change of the cluster's settings does to its services, by asking the rules before and after. Pure.</summary>
public static class SettingEffects
{
    private const int MaxNamed = 20;

    public static IEnumerable<string> Of(StoreView before, StoreView after) =>
        OfTraffic(before.Cluster!.Spec, after.Cluster!.Spec)
            .Concat(OfCopies(before, after))
            .Concat(OfProduction(before, after))
            .OfType<string>();

    private static IEnumerable<string?> OfTraffic(ClusterSpec before, ClusterSpec after)
    {
        if (before.EncryptsTraffic != after.EncryptsTraffic)
        {
            yield return $"Traffic between nodes will {(after.EncryptsTraffic ? "" : "no longer ")}be encrypted.";
        }
    }

    private static IEnumerable<string?> OfCopies(StoreView before, StoreView after)
    {
        int copies = CopiesOf(after);
        if (copies == CopiesOf(before))
        {
            yield break;
        }

        IEnumerable<string> volumes =
            from service in ServicesOf(after)
            where service.Mode == ServiceMode.Replicated
            from mount in service.Container.Mounts
            where mount.IsNamedVolume() && CopyPolicy.Of(mount.VolumeLabels) is { IsOk: true, Value.Copies: 0 }
            select mount.Source;
        yield return $"The default number of copies of a volume will be {copies}.";
        string restart = CopiesOf(before) == 1 ? ", for which their tasks are down for one restart, all at once" : "";
        yield return Name($"These volumes will have {copies} {(copies == 1 ? "copy" : "copies")}{restart}", volumes);
        int nodes = after.Nodes.Count(static node => !node.Status.HasLeft);
        if (nodes < copies)
        {
            yield return $"The cluster has too few nodes for {copies} copies, which 'cluster status' will report: "
                + $"add a node, or give --volume-copies {nodes}.";
        }
    }

    private static IEnumerable<string?> OfProduction(StoreView before, StoreView after)
    {
        bool isOn = ProductionDefaults.AreOn(after);
        if (isOn == ProductionDefaults.AreOn(before))
        {
            yield break;
        }

        string will = isOn ? "will" : "will no longer";
        ServiceSpec[] services = [.. ServicesOf(after)];
        yield return Name(
            $"These routes {will} redirect HTTP to HTTPS",
            services
                .SelectMany(static one => one.Routes)
                .Where(ProductionDefaults.Redirects)
                .Select(RouteSyntax.AddressOf),
            isOn ? "tls=optional" : null
        );
        yield return Name(
            $"These services {will} roll back a failed update",
            Changing(static (view, one) => ProductionDefaults.UpdatePolicyOf(view, one).FailureAction),
            isOn ? "failure_action: pause" : null
        );
        yield return Name(
            $"These services {will} start a new task before they stop the old one",
            Changing(static (view, one) => ProductionDefaults.UpdatePolicyOf(view, one).Order),
            isOn ? "order: stop-first" : null
        );
        yield return Name(
            $"These jobs {will} fail after {ProductionDefaults.JobRetries} retries",
            Changing(ProductionDefaults.RestartPolicyOf)
        );
        yield return $"A deployment that runs a migration {will} take a snapshot of its stack's volumes first.";
        yield return $"A new writable mount without x-cluster-data {will} be refused.";
        if (!isOn)
        {
            yield break;
        }

        yield return Name(
            "These services have such a mount already, and keep it",
            services.Where(static one => DataDeclarations.FindUndeclared(one).Any()).Select(static one => one.Name)
        );
        yield return DescribeDrill(after);
        if (RouteCommands.SettingsOf(after).AcmeServer.Length == 0 && RouteCommands.TableOf(after).CertifiedHosts.Any())
        {
            yield return "Browsers do not trust the certificates of the routes until you run 'cluster route config --acme'.";
        }

        IEnumerable<string> Changing<T>(Func<StoreView, ServiceSpec, T> read) =>
            from service in services
            where !EqualityComparer<T>.Default.Equals(read(before, service), read(after, service))
            select service.Name;
    }

    private static string? DescribeDrill(StoreView view)
    {
        if (BackupLabels.HasScheduledDrill(view.Services))
        {
            return null;
        }

        return BackupLabels.FindScheduledJob(view.Services) is null
            ? "Once backups are scheduled, a restore drill will run every week."
            : "A restore drill will run every week.";
    }

    private static int CopiesOf(StoreView view) => Math.Max(1, view.Cluster!.Spec.VolumeCopies.Copies);

    private static IEnumerable<ServiceSpec> ServicesOf(StoreView view) =>
        view.Services.Where(static service => !service.Removing).Select(static service => service.Spec);

    /// <param name="optOut">The setting that keeps today's behaviour.</param>
    private static string? Name(string sentence, IEnumerable<string> names, string? optOut = null)
    {
        string[] sorted = [.. names.Distinct().Order(StringComparer.Ordinal)];
        if (sorted.Length == 0)
        {
            return null;
        }

        string others = sorted.Length > MaxNamed ? $" and {sorted.Length - MaxNamed} others" : "";
        string advice = optOut is null ? "" : $" To keep one as it is, first deploy it with '{optOut}'.";
        return $"{sentence}: {string.Join(", ", sorted.Take(MaxNamed))}{others}.{advice}";
    }
}
