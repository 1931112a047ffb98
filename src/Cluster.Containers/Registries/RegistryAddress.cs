using System.Net;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Registries;

/// <summary>Determines the addresses of an image's registry.</summary>
internal static class RegistryAddress
{
    /// <summary>
    /// Returns the addresses to try, best first. As in Docker, a registry on this machine may use plain HTTP, since the
    /// traffic cannot be intercepted.
    /// </summary>
    public static IReadOnlyList<Uri> Of(ImageReference image)
    {
        // Docker Hub's registry is not at the host in its image names.
        string host = image.IsDockers ? "registry-1." + image.Domain : image.Domain;
        if (!Uri.TryCreate($"https://{host}/v2/{image.Path}/", UriKind.Absolute, out Uri? secure))
            throw new RegistryException($"'{host}' is not the address of a registry", IsTemporary: false);
        return IsHere(secure) ? [secure, WithoutTls(image, secure)] : [secure];
    }

    /// <summary>The same place over HTTP: port 80, unless the name of the image has a port.</summary>
    public static Uri WithoutTls(ImageReference image, Uri secure) =>
        new UriBuilder(secure) { Scheme = Uri.UriSchemeHttp, Port = PlainPort(image.Domain, secure) }.Uri;

    /// <summary>The registry itself, rather than a place that it sends people to: only it may see who asks.</summary>
    /// <param name="image">Names the registry.</param>
    /// <param name="registry">The address by which it is reached now, which is without TLS for an insecure one.</param>
    /// <param name="address">The place in question.</param>
    public static bool IsOf(ImageReference image, Uri registry, Uri address) =>
        Of(image).Append(registry)
            .Any(own => own.GetLeftPart(UriPartial.Authority) == address.GetLeftPart(UriPartial.Authority));

    /// <summary>
    /// Resolves a location that the registry returned. A registry behind a proxy often answers an https request with an
    /// http location; that must never cause unencrypted traffic.
    /// </summary>
    public static Uri Follow(Uri registry, string path)
    {
        if (!Uri.TryCreate(registry, path, out Uri? next) || next.Scheme is not ("http" or "https"))
        {
            throw new RegistryException($"{registry.Host} sent a location that is not an HTTP URL", IsTemporary: false);
        }

        if (registry.Scheme != Uri.UriSchemeHttps || next.Scheme == Uri.UriSchemeHttps) return next;
        return next.Host == registry.Host
            ? new UriBuilder(next) { Scheme = registry.Scheme, Port = registry.Port }.Uri
            : throw new RegistryException($"{registry.Host} redirects to {next.Host}, which is not protected by TLS", IsTemporary: false);
    }

    /// <summary>Returns whether the address is on this machine.</summary>
    public static bool IsHere(Uri address) =>
        address.Host == "localhost" || (IPAddress.TryParse(address.Host.Trim('[', ']'), out IPAddress? ip) && IPAddress.IsLoopback(ip));

    private static int PlainPort(string host, Uri secure) => host.EndsWith($":{secure.Port}", StringComparison.Ordinal) ? secure.Port : 80;
}
