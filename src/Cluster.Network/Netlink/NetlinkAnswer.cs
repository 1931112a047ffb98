namespace Cluster.Network.Netlink;

/// <summary>Collects the kernel's response to one request, part by part. Pure.</summary>
internal sealed class NetlinkAnswer(uint sequence, NetlinkType wanted)
{
    public List<ReadOnlyMemory<byte>> Payloads { get; } = [];

    /// <summary>
    /// Whether the list changed during the dump, so that it may lack entries that existed throughout.
    /// </summary>
    public bool IsInterrupted { get; private set; }

    /// <summary>0 if there was no error.</summary>
    public int Error { get; private set; }

    /// <returns>Whether this was the last part: an acknowledgement, an error, or the end of the list.</returns>
    public bool IsCompleteWith(ReadOnlyMemory<byte> part)
    {
        while (NetlinkReader.TryNext(ref part, out NetlinkMessage message))
        {
            if (message.Sequence != sequence) continue;
            IsInterrupted |= message.IsInterrupted;
            if (message.Type is NetlinkType.Done or NetlinkType.Error)
            {
                Error = message.Payload.Length < sizeof(int) ? 0 : -BinaryPrimitives.ReadInt32LittleEndian(message.Payload.Span);
                return true;
            }

            if (message.Type == wanted) Payloads.Add(message.Payload);
        }

        return false;
    }
}
