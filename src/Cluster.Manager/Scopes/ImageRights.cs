using System.Net;
using Cluster.Api.Roles;
using Cluster.Model.Hashing;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;

namespace Cluster.Manager.Scopes;

/// <summary>
/// Decides which images a scope may read, and which names it may give. Nodes keep the images of all stacks in one store,
/// and pull with all logins of the cluster. So an image that is neither the scope's nor granted must be one that its
/// registry gives to the caller.
/// </summary>
internal static class ImageRights
{
    /// <summary>Jobs with an image of this registry get the daemon's socket.</summary>
    private const string ReservedDomain = "cluster.invalid";

    private static readonly TimeSpan RegistryTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Whether the scope may read whatever the nodes have under this name.</summary>
    public static bool SeesImage(this ScopedView view, string reference) =>
        ImageReference.Parse(reference) is { IsOk: true, Value: var image } && Sees(view, image);

    /// <summary>Checks the name of an image that is read from a manager's store. That also takes ids, which are anybody's.</summary>
    public static ClusterError? CheckStoredImage(this ScopedView view, string reference) =>
        CheckIsName(reference) ?? (view.SeesImage(reference) ? null : Foreign(ImageReference.Parse(reference).Value));

    /// <summary>Checks a name that an image is to get, or to lose.</summary>
    public static ClusterError? CheckImageName(this ScopedView view, string name)
    {
        if (CheckIsName(name) is { } error)
        {
            return error;
        }

        ImageReference image = ImageReference.Parse(name).Value;
        if (image.Domain == ReservedDomain && !view.AllowsHost)
        {
            return Denial.OfHost($"the image {name}");
        }

        if (view.OwnServices.FirstOrDefault(service => WouldGetMoreRights(view, service, image)) is { } mighty)
        {
            return Denial.Of(
                $"service {mighty.Spec.Name} would run the image {name} with more rights than the user has"
            );
        }

        bool isOwn = Owns(view, image) && !view.ForeignServices.Any(service => Uses(service, image));
        return isOwn || IsGranted(view, GrantKind.Build, image)
            ? null
            : Denial.Needing(
                GrantKind.Build,
                image.FamiliarName,
                $"the image name {image.FamiliarName} does not belong to these stacks alone: name it STACK-NAME or STACK/NAME"
            );
    }

    /// <summary>Whether the scope may use the cluster's logins for a repository.</summary>
    public static bool HasRegistry(this ScopedView view, string domain, string repository)
    {
        string[] parts = [domain, .. repository.Split('/', StringSplitOptions.RemoveEmptyEntries)];
        return Enumerable
            .Range(1, parts.Length)
            .Any(count => view.Scope.Allows(GrantKind.Registry, string.Join('/', parts.Take(count))));
    }

    /// <summary>Checks a registry that a manager would ask on the caller's behalf.</summary>
    public static ClusterError? CheckRegistryAddress(this ScopedView view, string domain) =>
        IsOnNodes(domain) && !view.HasRegistry(domain, "")
            ? Denial.Needing(GrantKind.Registry, domain, $"the registry {domain} is on the nodes themselves")
            : null;

    public static async Task<ClusterError?> CheckImagesAsync(
        this ScopedView view,
        IEnumerable<string> references,
        IReadOnlyList<Registry> logins,
        ManagerRoleOptions manager,
        CancellationToken ct
    )
    {
        // An image that a service of the scope has is no secret to it, and a registry that is down must not stop a deployment.
        HashSet<string> present = [.. view.OwnServices.SelectMany(ImagesOf)];
        foreach (string reference in references.Distinct(StringComparer.Ordinal).Where(one => !present.Contains(one)))
        {
            Result<ImageReference> image = ImageReference.Parse(reference);
            if ((image.Error ?? await CheckUseAsync(view, image.Value, logins, manager, ct)) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private static async Task<ClusterError?> CheckUseAsync(
        ScopedView view,
        ImageReference image,
        IReadOnlyList<Registry> logins,
        ManagerRoleOptions manager,
        CancellationToken ct
    )
    {
        if (image.Id is not null || image.FamiliarName == "sha256")
        {
            return ById(image.Familiar);
        }

        using CancellationTokenSource timeout = new(RegistryTimeout, manager.TimeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            return await CheckDigestAsync(view, image, manager, either.Token)
                ?? (Sees(view, image) ? null : await CheckRegistryAsync(view, image, logins, manager, either.Token));
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return NotPublic(image, "it does not respond");
        }
    }

    /// <summary>A node takes the image that has the digest, whatever the name says.</summary>
    private static async Task<ClusterError?> CheckDigestAsync(
        ScopedView view,
        ImageReference image,
        ManagerRoleOptions manager,
        CancellationToken ct
    )
    {
        bool IsBorrowed(ImageReference other) =>
            other.Digest == image.Digest && other.FamiliarName != image.FamiliarName && !Sees(view, other);
        if (image.Digest is null || !view.ForeignServices.SelectMany(ReferencesOf).Any(IsBorrowed))
        {
            return null;
        }

        // A registry of the caller's own would confirm any digest.
        bool isTrusted = image.IsDockers || Sees(view, image) || view.HasRegistry(image.Domain, image.Path);
        if (isTrusted && image.Tag is not null)
        {
            Result<string> named = await manager.FindImageAsync($"{image.FamiliarName}:{image.Tag}", ct);
            if (named.IsOk && named.Value.EndsWith($"@{image.Digest}", StringComparison.Ordinal))
            {
                return null;
            }
        }

        return Denial.Of($"the digest in {image.Familiar} is not that of this name and tag: leave it out");
    }

    private static async Task<ClusterError?> CheckRegistryAsync(
        ScopedView view,
        ImageReference image,
        IReadOnlyList<Registry> logins,
        ManagerRoleOptions manager,
        CancellationToken ct
    )
    {
        // An image that was built or loaded takes precedence over the registry's.
        bool isBuilt =
            view.Store.Nodes.Any(node => node.Description.Images.Contains(image.Key))
            || (image.Digest is null && await manager.FindOwnImageAsync(image.Familiar, ct) is not null);
        if (isBuilt || image.Domain == ReservedDomain)
        {
            return Foreign(image);
        }

        bool mayBeBuilt = image.IsDockers && view.Prefixes.IsForeignRepository(image.FamiliarName);
        if (!mayBeBuilt && view.HasRegistry(image.Domain, image.Path))
        {
            return null;
        }

        if (view.CheckRegistryAddress(image.Domain) is { } onNodes)
        {
            return onNodes;
        }

        string? refusal = await manager.CheckImageAccessAsync(image, [.. logins, .. StoredLogins(view, image)], ct);
        return refusal is null ? null : NotPublic(image, refusal);
    }

    /// <summary>Returns the logins that a Docker client has sent with the scope's services.</summary>
    private static IEnumerable<Registry> StoredLogins(ScopedView view, ImageReference image) =>
        from registry in view.Store.Cluster?.Registries ?? []
        where registry.Name == image.Domain
        from login in registry.AllLogins()
        where login.Service.Length > 0 && login.AppliesTo(image.Path) && view.OwnsServiceName(login.Service)
        select new Registry
        {
            Name = registry.Name,
            User = login.User,
            Password = login.Password,
        };

    private static bool IsOnNodes(string domain) =>
        Uri.TryCreate($"https://{domain}/", UriKind.Absolute, out Uri? address)
        && (
            address.IsLoopback
            || (IPAddress.TryParse(address.DnsSafeHost, out IPAddress? ip) && ip.Equals(IPAddress.Any))
        );

    private static bool Sees(ScopedView view, ImageReference image) =>
        image.FamiliarName != "sha256"
        && (Owns(view, image) || IsGranted(view, GrantKind.Image, image) || IsGranted(view, GrantKind.Build, image));

    private static bool Owns(ScopedView view, ImageReference image) =>
        image.IsDockers
        && view.Prefixes.OwnsRepository(image.FamiliarName, stack =>
            view.ForeignServices.Any(service =>
                stack.Equals(view.StackOf(service.Spec), StringComparison.OrdinalIgnoreCase) && Uses(service, image)
            )
        );

    private static bool IsGranted(ScopedView view, GrantKind kind, ImageReference image) =>
        view.Scope.Allows(kind, image.FamiliarName)
        || (image.Tag is not null && view.Scope.Allows(kind, $"{image.FamiliarName}:{image.Tag}"));

    /// <summary>A service whose image is not pinned runs whatever has the name when a task starts.</summary>
    private static bool WouldGetMoreRights(ScopedView view, ServiceRecord service, ImageReference image) =>
        ReferencesOf(service).Any(used => used.Digest is null && used.Key == image.Key)
        && view.CheckEntry(TaskTemplates.From(service.Spec), service.Spec.Name) is not null;

    private static bool Uses(ServiceRecord service, ImageReference image) =>
        ReferencesOf(service).Any(other => other.FamiliarName == image.FamiliarName);

    private static IEnumerable<string> ImagesOf(ServiceRecord service) =>
        service.Spec.Container.Images().Concat(service.PreviousSpec?.Container.Images() ?? []);

    private static IEnumerable<ImageReference> ReferencesOf(ServiceRecord service) =>
        ImagesOf(service)
            .Select(ImageReference.Parse)
            .Where(static image => image.IsOk)
            .Select(static image => image.Value);

    /// <summary>A store takes any hexadecimal text that is no name for the start of an id.</summary>
    private static ClusterError? CheckIsName(string text)
    {
        Result<ImageReference> parsed = ImageReference.Parse(text);
        if (parsed.Error is { } error)
        {
            return error;
        }

        bool isName = parsed.Value is { IsName: true, Digest: null, Id: null } && !text.All(char.IsAsciiHexDigit);
        return isName ? null : ById(text);
    }

    private static ClusterError ById(string text) =>
        Denial.Of($"the image {text} is given by an id or digest, which may be another stack's: give its name and tag");

    private static ClusterError Foreign(ImageReference image) =>
        Denial.OfForeign(GrantKind.Image, "the image", image.FamiliarName);

    private static ClusterError NotPublic(ImageReference image, string refusal) =>
        Denial.Needing(
            GrantKind.Image,
            image.FamiliarName,
            $"the image {image.Familiar} does not belong to these stacks, and its registry does not give it without the "
                + $"cluster's logins ({refusal})"
        );
}
