using System.Collections.Frozen;
using Cluster.Api.V1;
using Cluster.Manager.Peers;
using Google.Protobuf.Reflection;

namespace Cluster.Manager.Security;

/// <summary>What the proto files say of a method that a manager serves, by access.proto. One without that is refused to everyone.</summary>
internal readonly record struct MethodRule(Access Access, bool IsLeaderOnly = false, int? MaxMessageBytes = null)
{
    private static readonly FrozenDictionary<string, MethodRule> Rules = new Dictionary<string, MethodRule>(
        from service in new[]
        {
            CertificateAuthority.Descriptor, Api.V1.Control.Descriptor, Dispatcher.Descriptor, Api.V1.Exec.Descriptor, ExecRelay.Descriptor,
            ImageRelay.Descriptor, LogRelay.Descriptor, Logs.Descriptor, Managers.Descriptor, RaftPeers.Descriptor, Api.V1.Usage.Descriptor,
            Watch.Descriptor,
        }
        from method in service.Methods
        select KeyValuePair.Create($"/{service.FullName}/{method.Name}", Read(method.GetOptions())))
    {
        [PeerStreams.Method] = new(Access.Peer),

        // A probe has no certificate; who keeps a stream open does.
        ["/grpc.health.v1.Health/Check"] = new(Access.Anyone),
        ["/grpc.health.v1.Health/Watch"] = new(Access.Reader),
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Who is let in without being known sends a certificate request and a description at most.</summary>
    public long? MaxBodyBytes => Access == Access.Anyone ? 64 << 10 : null;

    /// <param name="method">Its full name, as in /cluster.v1.Control/GetNode.</param>
    public static MethodRule Of(string method) => Rules.GetValueOrDefault(method);

    private static MethodRule Read(MethodOptions? options) => options is null
        ? default
        : new(
            options.GetExtension(AccessExtensions.Access),
            options.GetExtension(AccessExtensions.LeaderOnly),
            options.GetExtension(AccessExtensions.MaxMessageBytes) is > 0 and var bytes ? bytes : null);
}
