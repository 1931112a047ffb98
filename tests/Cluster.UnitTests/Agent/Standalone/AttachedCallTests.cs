using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Agent.Standalone;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.Agent.Standalone;

public sealed class AttachedCallTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_who_types_ends_the_input_by_going(bool isTyping)
    {
        AttachedClients people = new();
        AttachedClients.Attachment screen = people.Attach();
        Task serving = new AttachedCall(new RelayedExecClient(new Typist(isTyping), null!), people).ServeAsync(
            screen.ReadAsync(CancellationToken.None), endsInput: true, CancellationToken.None);
        await using IAsyncEnumerator<ExecInput> typed = people.ReadAsync(CancellationToken.None).GetAsyncEnumerator();
        if (isTyping) Assert.True(await typed.MoveNextAsync());
        screen.Dispose();
        await serving;
        await people.TypeAsync(new ExecInput.Typed("more"u8.ToArray()), CancellationToken.None);
        Assert.True(await typed.MoveNextAsync());
        Assert.Equal(isTyping, typed.Current is ExecInput.End);
    }

    /// <summary>Says one word, or nothing, and stays.</summary>
    private sealed class Typist(bool isTyping) : IAsyncStreamReader<Cluster.Api.V1.ExecInput>
    {
        private bool _hasTyped = !isTyping;

        public Cluster.Api.V1.ExecInput Current { get; } = new() { Data = Google.Protobuf.ByteString.CopyFromUtf8("a") };

        public Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (_hasTyped) return new TaskCompletionSource<bool>().Task;
            _hasTyped = true;
            return Task.FromResult(true);
        }
    }
}
