namespace Cluster.Network.Encryption;

/// <summary>A datagram that tests a <see cref="TunnelPath"/>. Pure.</summary>
/// <param name="Sender">The key that it is sent with.</param>
/// <param name="Receiver">The key that it is sent to.</param>
/// <param name="IsAnswer">An answer is not answered.</param>
internal readonly record struct TunnelProbe(TunnelKey Sender, TunnelKey Receiver, bool IsAnswer)
{
    public const int Length = ReceiverAt + KeyBytes;

    /// <summary>A key is followed by its port.</summary>
    private const int KeyBytes = TunnelKey.Length + sizeof(ushort);

    /// <summary>The datagram begins with eight zeros in place of a VXLAN header; see <see cref="TrafficRules"/>.</summary>
    private const int IsAnswerAt = 8;

    private const int SenderAt = IsAnswerAt + 1;
    private const int ReceiverAt = SenderAt + KeyBytes;

    /// <summary>Returns null for anything else than a probe.</summary>
    public static TunnelProbe? Parse(ReadOnlySpan<byte> datagram)
    {
        if (datagram.Length != Length)
            return null;
        return new(ReadKey(datagram[SenderAt..]), ReadKey(datagram[ReceiverAt..]), datagram[IsAnswerAt] != 0);
    }

    public byte[] ToBytes()
    {
        byte[] datagram = new byte[Length];
        datagram[IsAnswerAt] = IsAnswer ? (byte)1 : (byte)0;
        WriteKey(datagram.AsSpan(SenderAt), Sender);
        WriteKey(datagram.AsSpan(ReceiverAt), Receiver);
        return datagram;
    }

    private static TunnelKey ReadKey(ReadOnlySpan<byte> bytes) =>
        TunnelKey.From(bytes[..TunnelKey.Length], BinaryPrimitives.ReadUInt16BigEndian(bytes[TunnelKey.Length..]));

    private static void WriteKey(Span<byte> bytes, TunnelKey key)
    {
        key.ToBytes().CopyTo(bytes);
        BinaryPrimitives.WriteUInt16BigEndian(bytes[TunnelKey.Length..], (ushort)key.Port);
    }
}
