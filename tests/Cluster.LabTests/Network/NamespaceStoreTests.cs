using Cluster.Network.Namespaces;
using Xunit;

namespace Cluster.LabTests.Network;

[Trait("Suite", "hosts")]
public sealed class NamespaceStoreTests
{
    private const string Name = "task";

    /// <summary>The thread pool may start a worker from the thread that queues a continuation.</summary>
    [Fact]
    public async Task Queues_continuations_from_the_namespace_of_the_caller()
    {
        string directory = Directory.CreateTempSubdirectory("namespaces-").FullName;
        NamespaceStore store = new(directory);
        try
        {
            (await store.EnsureAsync(Name, static () => { })).Dispose();
            string own = CurrentNamespace();
            using ManualResetEventSlim isAwaited = new();
            Task<string> visit = store.RunAsync(Name, () =>
            {
                isAwaited.Wait();
                return CurrentNamespace();
            });
            Task<string> queuedFrom = visit.ContinueWith(
                static _ => CurrentNamespace(),
                CancellationToken.None,
                TaskContinuationOptions.None,
                new QueueingThreadScheduler()
            );
            isAwaited.Set();

            Assert.NotEqual(own, await visit);
            Assert.Equal(own, await queuedFrom);
        }
        finally
        {
            store.Remove(Name);
            Directory.Delete(directory);
        }
    }

    private static string CurrentNamespace() => new FileInfo("/proc/thread-self/ns/net").LinkTarget!;

    /// <summary>Runs each task on the thread that queues it.</summary>
    private sealed class QueueingThreadScheduler : TaskScheduler
    {
        protected override void QueueTask(Task task) => TryExecuteTask(task);

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

        protected override IEnumerable<Task> GetScheduledTasks() => [];
    }
}
