using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Parsing;
using Cluster.Store;

namespace Cluster.Manager.Services;

/// <summary>Says which image a name stands for now, and where it runs. Without it, two tasks of a service could run two different ones.</summary>
/// <param name="find">Gives a name with the digest that nodes or its registry have for it, or why there is none.</param>
/// <param name="platforms">Says where that runs.</param>
/// <param name="timeProvider">For how long a registry is waited for.</param>
internal sealed class ImageResolver(
    Func<string, CancellationToken, Task<Result<string>>> find, ImagePlatformFinder platforms, TimeProvider timeProvider)
{
    /// <summary>Less than callers wait.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    public async Task<ResolvedImage> ResolveAsync(StoreView view, string text, bool preferKnown, CancellationToken ct)
    {
        using CancellationTokenSource patience = new(Patience, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, ct);
        ResolvedImage image = await PinAsync(view, text, preferKnown, either.Token);
        if (ImageReference.Parse(image.Reference) is { IsOk: true, Value: { Digest: not null } exact })
            image.Platforms.Add((await platforms.FindAsync(view, exact, either.Token)).Select(PolicyCodec.ToProto));
        ct.ThrowIfCancellationRequested();
        return image;
    }

    private async Task<ResolvedImage> PinAsync(StoreView view, string text, bool preferKnown, CancellationToken ct)
    {
        if (ImageReference.Parse(text) is not { IsOk: true, Value: { Digest: null } image }) return new ResolvedImage { Reference = text };
        string? known = view.Services.SelectMany(service => service.Spec.Container.Images())
            .FirstOrDefault(other => other.StartsWith(image.Familiar + "@", StringComparison.Ordinal));
        if (preferKnown && known is not null) return new ResolvedImage { Reference = known };
        Result<string> answer = await FindAsync(image.Familiar, ct);
        if (answer.Refusal is not { } refusal) return new ResolvedImage { Reference = answer.Value };
        return known is not null
            ? new ResolvedImage { Reference = known, Warning = $"{text}: {refusal.Message}; the cluster goes on with the image that it has" }
            : new ResolvedImage { Reference = text, Warning = $"{text}: {refusal.Message}; each node looks for it when it needs it" };
    }

    private async Task<Result<string>> FindAsync(string reference, CancellationToken ct)
    {
        try
        {
            return await find(reference, ct);
        }
        catch (OperationCanceledException)
        {
            return Refusal.NotFound("its registry does not answer");
        }
    }
}
