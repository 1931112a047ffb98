using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Client.Images;

/// <summary>Follows a pull or push, with progress on a terminal.</summary>
internal static class ImageProgress
{
    /// <summary>Returns the image once the transfer is complete.</summary>
    public static async Task<Image> FollowAsync(
        CliContext context,
        DaemonConnection daemon,
        AsyncServerStreamingCall<PullImageResponse> call,
        bool isQuiet,
        CancellationToken ct
    )
    {
        bool isShown = context.IsTerminal && !isQuiet;
        Image? image = null;
        try
        {
            await foreach (PullImageResponse response in call.ResponseStream.ReadAllAsync(ct))
            {
                image = response.Image ?? image;
                if (isShown)
                    Show(
                        context,
                        $"{HumanText.DecimalSize(response.DoneBytes)} of {HumanText.DecimalSize(response.TotalBytes)}"
                    );
            }
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }
        finally
        {
            if (isShown)
                Show(context, "");
        }

        return image ?? throw new CliException("the daemon did not report the result: check with 'cluster image ls'");
    }

    /// <summary>Overwrites the previous progress text.</summary>
    private static void Show(CliContext context, string progress)
    {
        context.RawError.Write($"\r\e[2K{context.Fit(progress)}");
        context.RawError.Flush();
    }
}
