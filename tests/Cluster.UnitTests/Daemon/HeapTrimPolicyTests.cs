using Cluster.Daemon;
using Xunit;

namespace Cluster.UnitTests.Daemon;

public sealed class HeapTrimPolicyTests
{
    private const long MiB = 1 << 20;
    private const long SmallHeap = 20 * MiB;
    private const long LargeHeap = 400 * MiB;

    private readonly HeapTrimPolicy _policy = new();
    private long _allocatedBytes;

    [Fact]
    public void Compacts_a_small_heap_once_when_work_has_ended()
    {
        Assert.Equal(HeapCollection.None, Period(allocates: 100 * MiB, SmallHeap));
        Assert.Equal(HeapCollection.None, Period(allocates: 100 * MiB, SmallHeap));

        Assert.Equal(HeapCollection.Compacting, Period(allocates: 0, SmallHeap));
        Assert.Equal(HeapCollection.None, Period(allocates: 0, SmallHeap));
    }

    [Fact]
    public void Compacts_when_light_work_has_added_up()
    {
        Assert.Equal(HeapCollection.None, Period(allocates: 3 * MiB, SmallHeap));
        Assert.Equal(HeapCollection.None, Period(allocates: 3 * MiB, SmallHeap));
        Assert.Equal(HeapCollection.Compacting, Period(allocates: 3 * MiB, SmallHeap));
        Assert.Equal(HeapCollection.None, Period(allocates: 3 * MiB, SmallHeap));
    }

    [Fact]
    public void Releases_a_large_heap_gradually_without_compacting_it()
    {
        Period(allocates: LargeHeap, LargeHeap);

        Assert.Equal(HeapCollection.Background, Period(allocates: 0, LargeHeap));
        for (int i = 0; i < HeapTrimPolicy.CollectionsToRelease; i++)
        {
            Assert.Equal(HeapCollection.Young, Period(allocates: MiB, LargeHeap));
        }

        Assert.Equal(HeapCollection.None, Period(allocates: MiB, LargeHeap));
    }

    [Fact]
    public void Compacts_a_large_heap_that_was_mostly_garbage()
    {
        Period(allocates: LargeHeap, LargeHeap);

        Assert.Equal(HeapCollection.Background, Period(allocates: 0, LargeHeap));
        Assert.Equal(HeapCollection.Compacting, Period(allocates: 0, SmallHeap));
        Assert.Equal(HeapCollection.None, Period(allocates: 0, SmallHeap));
    }

    [Fact]
    public void Leaves_a_large_heap_alone_after_little_work()
    {
        Period(allocates: 20 * MiB, LargeHeap);

        Assert.Equal(HeapCollection.None, Period(allocates: 0, LargeHeap));
    }

    [Theory]
    [InlineData(0, SmallHeap)]
    [InlineData(100 * MiB, LargeHeap)]
    public void Erases_in_three_periods_whatever_the_load_and_the_heap(long allocates, long heapBytes)
    {
        _policy.BeginErasing();

        Assert.Equal(HeapCollection.Compacting, Period(allocates, heapBytes));
        Assert.Equal(HeapCollection.Compacting, Period(allocates, heapBytes));
        Assert.Equal(HeapCollection.Compacting, Period(allocates, heapBytes));
        Assert.Equal(HeapCollection.None, Period(allocates, heapBytes));
    }

    private HeapCollection Period(long allocates, long heapBytes)
    {
        _allocatedBytes += allocates;
        return _policy.Next(_allocatedBytes, heapBytes);
    }
}
