using System.Collections.Frozen;
using Cluster.Api.V1;
using Cluster.Manager.Raft;
using Google.Protobuf.Reflection;

namespace Cluster.Manager.Authorization;

/// <summary>
/// The access rule of a manager's method, from the access.proto options in the proto files. A method without a rule is
/// denied to everyone.
/// </summary>
internal readonly record struct MethodRule(Access Access, bool IsLeaderOnly = false, int? MaxMessageBytes = null)
{
    private static readonly FrozenDictionary<string, MethodRule> Rules = new Dictionary<string, MethodRule>(
        from service in new[]
        {
            V1.CertificateAuthority.Descriptor, V1.Control.Descriptor, V1.Dispatcher.Descriptor, V1.Exec.Descriptor, ExecRelay.Descriptor,
            V1.Insight.Descriptor, V1.Doctor.Descriptor, ClusterStatus.Descriptor, Forecasts.Descriptor, DataPaths.Descriptor,
            ImageRelay.Descriptor, LogRelay.Descriptor, V1.Logs.Descriptor, Managers.Descriptor, RaftPeers.Descriptor, V1.Usage.Descriptor,
            VolumeData.Descriptor, VolumeRelay.Descriptor,
            RouteControl.Descriptor,
            Logins.Descriptor,
            Watch.Descriptor,
            Alerting.Descriptor,
            CsiVolumes.Descriptor,
            GitStacks.Descriptor,
            V1.Clones.Descriptor,
            V1.Identities.Descriptor, V1.Audit.Descriptor,
            Builds.Descriptor, V1.Images.Descriptor, ImageArchives.Descriptor,
        }
        from method in service.Methods
        let rule = Read(method.GetOptions())
        where rule.Access != Access.Local
        select KeyValuePair.Create($"/{service.FullName}/{method.Name}", rule))
    {
        [PeerStreams.Method] = new(Access.Peer),
        [Login.DashboardRouteService.Method] = new(Access.Node),

        // A probe has no certificate, but a client that keeps a stream open must have one.
        ["/grpc.health.v1.Health/Check"] = new(Access.Anyone),
        ["/grpc.health.v1.Health/Watch"] = new(Access.Reader),
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>An unauthenticated caller sends at most a certificate request and a node description.</summary>
    public long? MaxBodyBytes => Access == Access.Anyone ? 64 << 10 : null;

    /// <param name="method">The method's full name, such as /cluster.v1.Control/GetNode.</param>
    public static MethodRule Of(string method) => Rules.GetValueOrDefault(method);

    private static MethodRule Read(MethodOptions? options) => options is null
        ? default
        : new(
            options.GetExtension(AccessExtensions.Access),
            options.GetExtension(AccessExtensions.LeaderOnly),
            options.GetExtension(AccessExtensions.MaxMessageBytes) is > 0 and var bytes ? bytes : null);
}
