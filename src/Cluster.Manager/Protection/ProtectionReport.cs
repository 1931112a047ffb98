using Cluster.Control.Protection;
using Cluster.Control.Routes;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Routes;
using Cluster.Model.Routes;
using Cluster.Store;

namespace Cluster.Manager.Protection;

/// <summary>Lists what is unprotected in the leader's present state. It runs beside the event loop, and keeps nothing.</summary>
internal sealed class ProtectionReport(ManagerEventLoop control, CertificateManager certifier)
{
    public async Task<V1.ListUnprotectedResponse> ReadAsync(CancellationToken ct)
    {
        StoreSnapshot view = await control.ReadForUserAsync(ct);
        RouteTable routes = RouteCommands.TableOf(view);
        IReadOnlyList<Gap> gaps = ProtectionRules.Find(view, routes, certifier.Describe(view, routes).Select(ReadSite));
        return new() { Groups = { gaps.GroupBy(static gap => gap.Kind).Select(ToProto) } };
    }

    private static SiteCertificate ReadSite(SitePlan plan) =>
        new(plan.Host, plan.Service, plan.IsInternal, plan.Present?.Issuer ?? "");

    private static V1.UnprotectedGroup ToProto(IGrouping<GapKind, Gap> gaps) =>
        new()
        {
            Kind = gaps.Key.Name,
            Risk = gaps.Key.Risk,
            ComposeKey = gaps.Key.ComposeKey,
            Items = { gaps.Select(ToProto) },
        };

    private static V1.UnprotectedItem ToProto(Gap gap) =>
        new()
        {
            Subject = gap.Subject,
            Stack = gap.Stack,
            Fix = gap.Fix,
        };
}
