using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Identities;
using Cluster.Model.Parsing;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for images, builds and registry logins.</summary>
internal static class ImageRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            ScopeRule.Denied("Control/RemoveRegistry", "the cluster's logins serve all stacks"),
            new ScopeRule<ListRegistriesRequest, ListRegistriesResponse>("Control/ListRegistries")
            {
                Reduce = ReduceRegistries,
            },
            new ScopeRule<SetRegistryRequest, SetRegistryResponse>("Control/SetRegistry") { Check = CheckLogin },
            new ScopeRule<ResolveImagesRequest, ResolveImagesResponse>("Control/ResolveImages")
            {
                Verify = static (call, request) =>
                    call.CheckImagesAsync(request.References, [.. request.Logins.Select(RegistryCodec.ToModel)]),
                Reduce = static (view, response) =>
                    response.Images.ForEach(image => image.Warning = view.Redact(image.Warning)),
            },
            new ScopeRule<ListImagesRequest, ListImagesResponse>("Images/ListImages")
            {
                Check = static (view, request) =>
                    request.Filter?.Before.Concat(request.Filter.Since).FirstError(view.CheckStoredImage),
                Reduce = static (view, response) => response.Images.Keep(image => view.SeesImage(image.Reference)),
            },
            new ScopeRule<SaveImagesRequest, SaveImagesResponse>("Images/SaveImages")
            {
                Check = static (view, request) => request.References.FirstError(view.CheckStoredImage),
            },
            new ScopeRule<TagImageRequest, TagImageResponse>("Images/TagImage")
            {
                Check = static (view, request) =>
                    view.CheckStoredImage(request.Reference) ?? view.CheckImageName(request.Name),
            },
            new ScopeRule<RemoveImageRequest, RemoveImagesResponse>("Images/RemoveImage")
            {
                Check = static (view, request) => view.CheckImageName(request.Reference),
                Reduce = static (view, response) =>
                    response.References.Keep(name =>
                        view.SeesImage(name) || name.StartsWith("sha256:", StringComparison.Ordinal)
                    ),
            },
            new ScopeRule<PullImageRequest, PullImageResponse>("Images/PushImage")
            {
                Check = static (view, request) =>
                    view.CheckImageName(request.Reference)
                    ?? CheckPush(view, ImageReference.Parse(request.Reference).Value),
            },
            new ScopeRule<DescribeImageRequest, DescribeImageResponse>("Builds/DescribeImage")
            {
                Check = static (view, request) => view.CheckStoredImage(request.Reference),
            },
            // The images in a Dockerfile and the names in an archive are known only later: see IImageGate.
            new ScopeRule<BuildImageRequest, BuildImageResponse>("Builds/BuildImage")
            {
                Check = static (view, request) => request.Start is { } start ? CheckBuild(view, start) : null,
            },
            new ScopeRule<TransferRequest, LoadArchiveResponse>("ImageArchives/LoadArchive")
            {
                Check = static (_, _) => null,
            },
        ];

    private static void ReduceRegistries(ScopedView view, ListRegistriesResponse response)
    {
        foreach (Registry registry in response.Registries)
        {
            registry.Logins.Keep(login =>
                login.Service.Length > 0
                    ? view.OwnsServiceName(login.Service)
                    : view.HasRegistry(registry.Name, login.Repository)
            );
            if (!view.HasRegistry(registry.Name, ""))
            {
                registry.User = "";
                registry.Mirrors.Clear();
            }
        }

        response.Registries.Keep(registry => registry.Logins.Count > 0 || view.HasRegistry(registry.Name, ""));
    }

    /// <summary>A scope may test a login, and store one with a service of its own. Both must bring their own user.</summary>
    private static ClusterError? CheckLogin(ScopedView view, SetRegistryRequest request)
    {
        bool isOfService = request.Service.Length > 0 && request.Repository.Length > 0;
        if (request.Registry is not { User.Length: > 0 } || !(isOfService || request.CheckOnly))
        {
            return Denial.Of(
                "the cluster's registry logins and settings serve all stacks: ask an administrator to store them"
            );
        }

        return !isOfService || view.OwnsServiceName(request.Service)
            ? view.CheckRegistryAddress(request.Registry.Name)
            : Denial.Of($"service {request.Service} does not belong to these stacks");
    }

    /// <summary>A push tries the cluster's logins too.</summary>
    private static ClusterError? CheckPush(ScopedView view, ImageReference image) =>
        view.HasRegistry(image.Domain, image.Path)
            ? null
            : Denial.Needing(
                GrantKind.Registry,
                $"{image.Domain}/{image.Path}",
                $"a push to {image.Domain} uses the cluster's logins"
            );

    private static ClusterError? CheckBuild(ScopedView view, BuildStart start)
    {
        bool isIsolated = start.Network is NetworkMode.Unspecified or NetworkMode.Bridge or NetworkMode.None;
        if (!isIsolated && !view.AllowsHost)
        {
            return Denial.OfHost("a build on the host network");
        }

        return start.Names.FirstError(view.CheckImageName) ?? start.CacheFrom.FirstError(view.CheckStoredImage);
    }
}
