namespace Cluster.Backups.Volumes;

/// <summary>Prints how far a restore is, at most every few seconds.</summary>
internal sealed class DownloadProgress(CliContext context, string volume, long? totalBytes)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private long _shownAt = context.Time.GetTimestamp();

    public void Report(long writtenBytes)
    {
        if (context.Time.GetElapsedTime(_shownAt) < Period)
        {
            return;
        }

        _shownAt = context.Time.GetTimestamp();

        // The count includes restic's cache, so it can exceed the size of the files.
        string done = HumanText.DecimalSize(Math.Min(writtenBytes, totalBytes ?? long.MaxValue));
        string total = totalBytes is { } size ? $" of {HumanText.DecimalSize(size)}" : "";
        context.Error.WriteLine($"volume {volume}: {done}{total} downloaded");
    }
}
