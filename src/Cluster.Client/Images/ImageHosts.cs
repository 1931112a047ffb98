using Cluster.Api.V1;
using Cluster.Client.Build.Transfer;
using Grpc.Core;

namespace Cluster.Client.Images;

/// <summary>
/// The machines whose images a command works on: this one, or all managers of a context. Builds move between managers
/// when one is down, so several may have a name. It stands for the image that got it last.
/// </summary>
internal sealed class ImageHosts : IDisposable
{
    private readonly DaemonConnection _daemon;
    private readonly IReadOnlyList<DaemonConnection> _opened;
    private readonly List<DaemonConnection> _responding = [];

    /// <summary>The images of all responding managers, the most recently named first.</summary>
    private List<HostedImage> _images = [];

    private ImageHosts(DaemonConnection daemon)
    {
        _daemon = daemon;
        _opened = daemon.OpenEachManager();
    }

    /// <summary>The machine that reports an image as missing.</summary>
    private DaemonConnection Fallback => _responding.FirstOrDefault() ?? _daemon;

    /// <summary>Warns of each manager that cannot be asked, and fails if none can.</summary>
    public static async Task<ImageHosts> OpenAsync(CliContext context, DaemonConnection daemon, CancellationToken ct)
    {
        ImageHosts hosts = new(daemon);
        try
        {
            if (daemon.IsRemote)
            {
                await hosts.SurveyAsync(context, ct);
            }

            return hosts;
        }
        catch
        {
            hosts.Dispose();
            throw;
        }
    }

    /// <summary>Returns the machine with the image that a name or an id prefix stands for.</summary>
    public DaemonConnection HostOf(string reference) => HostsOf(reference)[0];

    /// <summary>Returns every machine with an image of this name or id, and at least one.</summary>
    public IReadOnlyList<DaemonConnection> HostsOf(string reference)
    {
        DaemonConnection[] hosts = [.. Find(reference).Select(static found => found.Host).Distinct()];
        return hosts.Length > 0 ? hosts : [Fallback];
    }

    /// <summary>Returns a machine that has all of these images. A name without a tag means all its tags.</summary>
    public DaemonConnection HostOfAll(IEnumerable<string> references)
    {
        Image[] wanted = [.. references.SelectMany(FindAllTags).Select(static found => found.Image)];
        if (wanted.Length == 0)
        {
            return Fallback;
        }

        return _responding.Find(host => wanted.All(image => Has(host, image)))
            ?? throw new CliException("the images are on different managers: save each of them by its name and tag");
    }

    /// <summary>Lists each name once, and no copy of an image beside its tag.</summary>
    public async Task<IEnumerable<Image>> ListAsync(ListImagesRequest request, CancellationToken ct)
    {
        if (!_daemon.IsRemote)
        {
            return await ListAsync(_daemon, request, ct);
        }

        HostedImage[] current = [.. _images.DistinctBy(static found => found.Image.Reference)];
        if (request.Filter.CalculateSize() == 0)
        {
            return DistinctImages.Of(current.Select(static found => found.Image));
        }

        // Only a manager that has an image can compare others with it.
        IEnumerable<DaemonConnection> hosts = request
            .Filter.Before.Concat(request.Filter.Since)
            .Aggregate(_responding.AsEnumerable(), (rest, reference) => rest.Intersect(HostsOf(reference)));
        List<Image> matching = [];
        foreach (DaemonConnection host in hosts)
        {
            HashSet<string> names =
            [
                .. current.Where(found => found.Host == host).Select(static found => found.Image.Reference),
            ];
            matching.AddRange((await ListAsync(host, request, ct)).Where(image => names.Contains(image.Reference)));
        }

        return DistinctImages.Of(matching);
    }

    public void Dispose()
    {
        foreach (DaemonConnection host in _opened)
        {
            host.Dispose();
        }
    }

    private async Task SurveyAsync(CliContext context, CancellationToken ct)
    {
        // Each on its own thread, because connecting to a lost machine blocks.
        Answer[] answers = await Task.WhenAll(_opened.Select(host => Task.Run(() => AskAsync(host, ct), ct)));
        if (answers.All(static answer => answer.Error is not null))
        {
            throw new CliException(string.Join("; ", answers.Select(static answer => answer.Error).Distinct()));
        }

        foreach (Answer answer in answers)
        {
            if (answer.Error is null)
            {
                _responding.Add(answer.Host);
            }
            else
            {
                await context.Error.WriteLineAsync($"warning: the images of a manager are left out: {answer.Error}");
            }
        }

        _images =
        [
            .. answers
                .SelectMany(static answer => answer.Images.Select(image => new HostedImage(answer.Host, image)))
                .OrderByDescending(static found => found.Image.NamedAtTicks),
        ];
    }

    private static async Task<Answer> AskAsync(DaemonConnection host, CancellationToken ct)
    {
        try
        {
            return new Answer(host, await ListAsync(host, new ListImagesRequest(), ct), Error: null);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return new Answer(host, [], ManagerFailover.TooOld(host).Message);
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
        {
            return new Answer(host, [], error);
        }
    }

    private static async Task<IReadOnlyList<Image>> ListAsync(
        DaemonConnection host,
        ListImagesRequest request,
        CancellationToken ct
    ) => (await host.CallAsync(() => host.HostImages.ListImagesAsync(request, host.Soon(ct)))).Images;

    /// <summary>As on a node, a name takes precedence over an id prefix.</summary>
    private List<HostedImage> Find(string reference)
    {
        string? name = Parse(reference)?.Familiar;
        List<HostedImage> named = _images.FindAll(found => found.Image.Reference == name);
        if (named.Count > 0)
        {
            return named;
        }

        const string Algorithm = "sha256:";
        string id = Algorithm + reference.Split(Algorithm)[^1];
        return _images.FindAll(found => found.Image.Digest.StartsWith(id, StringComparison.Ordinal));
    }

    private IEnumerable<HostedImage> FindAllTags(string reference)
    {
        ImageReference? name = Parse(reference);
        if (name is not { Digest: null } || reference.EndsWith($":{name.Tag}", StringComparison.Ordinal))
        {
            return Find(reference).Take(1);
        }

        List<HostedImage> tags = _images.FindAll(found =>
            Parse(found.Image.Reference) is { IsName: true } other && other.FamiliarName == name.FamiliarName
        );
        return tags.Count > 0 ? tags.DistinctBy(static found => found.Image.Reference) : Find(reference).Take(1);
    }

    private bool Has(DaemonConnection host, Image image) =>
        _images.Exists(found =>
            found.Host == host && found.Image.Reference == image.Reference && found.Image.Digest == image.Digest
        );

    private static ImageReference? Parse(string reference) =>
        ImageReference.Parse(reference) is { IsOk: true } parsed ? parsed.Value : null;

    private sealed record HostedImage(DaemonConnection Host, Image Image);

    private sealed record Answer(DaemonConnection Host, IReadOnlyList<Image> Images, string? Error);
}
