using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Cluster.Client.Contexts;
using Cluster.Model.Login;

namespace Cluster.Cli.Login;

/// <summary>Where a cluster's managers are, and how to recognize them. There is always a fingerprint.</summary>
/// <param name="Name">The default name of the context.</param>
/// <param name="Managers">Each is host:port.</param>
/// <param name="Fingerprints">The cluster's root certificate must have one of them.</param>
internal sealed record ClusterAddress(string Name, IReadOnlyList<string> Managers, IReadOnlyList<string> Fingerprints)
{
    private const int MaxDescriptionBytes = 64 << 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public static ClusterAddress OfContext(string name, IdentityBundle identity) =>
        new(name, identity.Managers, [.. identity.RootsPem.Select(FingerprintOf)]);

    public static ClusterAddress OfLink(string url, LoginLinkText link)
    {
        IReadOnlyList<string> managers = ConnectionChoice.ParseHosts(string.Join(',', link.Managers));
        bool hasHost = Uri.TryCreate(url.Trim(), UriKind.Absolute, out Uri? parsed) && parsed.Host.Length > 0;
        return new ClusterAddress(NameOf(hasHost ? parsed!.Host : HostOf(managers[0])), managers, [link.Fingerprint]);
    }

    public static ClusterAddress OfManagers(string addresses, string fingerprint)
    {
        IReadOnlyList<string> managers = ConnectionChoice.ParseHosts(addresses);
        return new ClusterAddress(NameOf(HostOf(managers[0])), managers, [fingerprint]);
    }

    /// <summary>Asks the dashboard, whose certificate this machine must trust, as a browser would.</summary>
    public static async Task<ClusterAddress> DiscoverAsync(Uri dashboard, CancellationToken ct)
    {
        using HttpClient client = new(new SocketsHttpHandler { AllowAutoRedirect = false })
        {
            Timeout = Timeout,
            MaxResponseContentBufferSize = MaxDescriptionBytes,
        };
        try
        {
            string text = await client.GetStringAsync(new Uri(dashboard, "/" + LoginUrls.DiscoveryPath), ct);
            using JsonDocument document = JsonDocument.Parse(text);
            JsonElement description = document.RootElement;
            IEnumerable<string?> managers = description
                .GetProperty("managers")
                .EnumerateArray()
                .Select(static manager => manager.GetString());
            return new ClusterAddress(
                NameOf(dashboard.Host),
                ConnectionChoice.ParseHosts(string.Join(',', managers)),
                [description.GetProperty("caFingerprint").GetString() ?? ""]
            );
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.SecureConnectionError)
        {
            throw new CliException(
                $"cannot verify {dashboard.Host} ({e.GetBaseException().Message}): give a manager's address and "
                    + "--ca-fingerprint instead, which 'cluster auth info' shows"
            );
        }
        catch (Exception e) when (!ct.IsCancellationRequested && IsBadResponse(e))
        {
            throw new CliException(
                $"{dashboard} does not respond as a cluster's dashboard ({e.Message}); "
                    + "for an image registry, use 'cluster registry login'"
            );
        }
    }

    private static bool IsBadResponse(Exception e) =>
        e
            is HttpRequestException
                or OperationCanceledException
                or JsonException
                or KeyNotFoundException
                or InvalidOperationException;

    private static string FingerprintOf(string rootPem)
    {
        using X509Certificate2 root = X509Certificate2.CreateFromPem(rootPem);
        return CaFingerprint.Of(root.RawDataMemory.Span);
    }

    private static string HostOf(string manager) => Rpc.RpcAddress.Parse(manager).Host;

    /// <summary>The colons of an IPv6 address cannot be in the name of a context.</summary>
    private static string NameOf(string host) => host.Replace(':', '-').Trim('[', ']', '-');
}
