using System.Runtime.CompilerServices;
using Cluster.Api.Codec;
using Cluster.Api.Sealing;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Testing.Agent;
using Cluster.Testing.Store;
using Google.Protobuf;
using Xunit;
using AssignmentItem = Cluster.Control.Dispatcher.Assignments.AssignmentItem;
using SecretContent = Cluster.Model.Objects.SecretContent;

namespace Cluster.UnitTests.Api;

public sealed class SecretSealTests : IDisposable
{
    private static readonly byte[] Secret = [.. "a secret that is long enough to be found"u8];

    private readonly SecretSeal _manager = new(), _agent = new();

    public void Dispose()
    {
        _manager.Dispose();
        _agent.Dispose();
    }

    [Fact]
    public void Gives_the_agent_what_no_buffer_on_the_way_has()
    {
        for (ulong i = 1; i <= 3; i++)
        {
            Assignments sent = Seal(i, _agent.PublicKey);
            Assert.Equal(-1, sent.ToByteArray().AsSpan().IndexOf(Secret));
            PackedItem opened = _agent.Open(sent.Put.Single().ToModel());
            Assert.Equal(Secret, ((SecretContent)AssignmentCodec.ReadContent(opened, _ => null)!).Bytes.ToArray());
            Assert.True(opened.Stored.Opened.IsDefault);
        }
    }

    [Fact]
    public void Opens_each_content_once()
    {
        Assignments first = Seal(1, _agent.PublicKey), second = Seal(2, _agent.PublicKey);
        _agent.Open(first.Put.Single().ToModel());
        _agent.Open(second.Put.Single().ToModel());
        Assert.Throws<CodecException>(() => _agent.Open(second.Put.Single().ToModel()));
        Assert.Throws<CodecException>(() => _agent.Open(first.Put.Single().ToModel()));
    }

    [Fact]
    public void Sends_what_others_get_too_and_older_agents_as_it_is()
    {
        PackedItem shared = Packed(1);
        Assignments message = new() { Put = { shared.ToProto() } };
        Cluster.Api.V1.AssignmentItem before = message.Put[0];
        _manager.Seal(message, ByteString.Empty);
        Assert.Same(before, message.Put[0]);
        _manager.Seal(message, _agent.PublicKey);
        Assert.Equal(shared, before.ToModel());
        Assert.Equal(shared, _agent.Open(shared));
    }

    [Fact]
    public void What_nobody_uses_any_more_is_cleared()
    {
        WeakReference dropped = Drop();
        GC.Collect();
        GC.WaitForPendingFinalizers();
        if (dropped.Target is byte[] left) Assert.All(left, static b => Assert.Equal(0, b)); // unless another collection took it meanwhile
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Drop()
    {
        byte[] bytes = ErasedBytes.Allocate(Secret.Length);
        Secret.CopyTo(bytes, 0);
        GC.Collect();
        GC.WaitForPendingFinalizers();
        Assert.Equal(Secret, bytes);
        return new WeakReference(bytes, trackResurrection: true);
    }

    private Assignments Seal(ulong file, ByteString reader)
    {
        Assignments message = new() { Put = { Packed(file).ToProto() } };
        _manager.Seal(message, reader);
        return message;
    }

    private static PackedItem Packed(ulong file) =>
        SentAssignments.Pack(AssignmentItem.Of(StoreRows.File(file) with { Content = [.. Secret] }));
}
