using Cluster.Control.Images;
using Cluster.Manager.Images;
using Cluster.Model.Ids;
using Xunit;

namespace Cluster.UnitTests.Manager;

public sealed class ImageCopyAttemptsTests
{
    private static readonly ImageCopy Copy = new(new NodeId(1), "app:1@sha256:a", "sha256:a", IsForReplica: true);
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    private readonly ImageCopyAttempts _attempts = new();

    [Fact]
    public void Repeats_a_failed_copy_after_a_growing_pause()
    {
        Assert.Equal(Timeout.InfiniteTimeSpan, _attempts.TimeUntilNext(Now));
        _attempts.Record(Copy, hasSucceeded: false, Now);
        _attempts.Record(Copy, hasSucceeded: false, Now);

        TimeSpan pause = 2 * ImageCopyAttempts.FirstPause;
        Assert.Equal(pause, _attempts.TimeUntilNext(Now));
        Assert.True(_attempts.HasJustFailed(Copy, Now));
        Assert.False(_attempts.IsDue(Copy, Now));
        Assert.False(_attempts.HasJustFailed(Copy, Now + pause));
        Assert.True(_attempts.IsDue(Copy, Now + pause));
    }

    [Fact]
    public void Checks_a_finished_copy_only_much_later()
    {
        _attempts.Record(Copy, hasSucceeded: true, Now);
        Assert.False(_attempts.HasJustFailed(Copy, Now));
        Assert.False(_attempts.IsDue(Copy, Now + ImageCopyAttempts.FirstPause));
        Assert.True(_attempts.IsDue(Copy, Now + ImageCopyAttempts.CheckPeriod));
    }
}
