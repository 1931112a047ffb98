using System.Net.Sockets;

namespace Cluster.Network.Bpf;

/// <summary>A program's copy of the headers of a packet: Ethernet, IPv4 and the start of what follows.</summary>
internal sealed class Frame
{
    public const int Fin = 1, Syn = 2, Reset = 4, Ack = 16;

    /// <summary>Where the header of IP begins, and that of TCP, UDP or ICMP.</summary>
    public const int IpOffset = 14, TransportOffset = 34;

    /// <summary>All headers of a VXLAN packet. Those of TCP are longer.</summary>
    public const int TunnelBytes = 50;

    private const int IpChecksumOffset = 24, TcpChecksumOffset = 50;

    private readonly BpfProgram _program;
    private readonly BpfField _bytes;

    /// <summary>Reads the headers. A packet passes if it is shorter, is a fragment, or has IP options.</summary>
    public Frame(BpfProgram program, int offset = 0, int bytes = TunnelBytes)
    {
        (_program, _bytes) = (program, Aligned(program, bytes));
        program.PassUnless(program.Call(BpfFunction.SkbLoadBytes, BpfProgram.Packet, offset, _bytes.Address, bytes).Is(0));
        program.PassUnless(_bytes.Part(IpOffset, 1).Is(0x45));
        program.PassUnless((_bytes.Part(20, 2) & BpfRow.Short(0x3fff)).Is(0));
    }

    /// <summary>Begins new headers.</summary>
    public Frame(BpfProgram program, byte[] template)
    {
        (_program, _bytes) = (program, Aligned(program, template.Length));
        for (int at = 0; at < template.Length; at += 2) program.Set(_bytes.Part(at, 2), BitConverter.ToUInt16(template, at));
    }

    public BpfField Ethernet => _bytes.Part(0, IpOffset);

    public BpfField Receiver => _bytes.Part(0, 6);

    public BpfField Sender => _bytes.Part(6, 6);

    public BpfCondition IsIpv4 => _bytes.Part(12, 2).Is(BpfRow.Short(0x0800));

    public BpfCondition MetCongestion => (_bytes.Part(15, 1) & 3).Is(3);

    public BpfField TimeToLive => _bytes.Part(22, 1);

    public BpfField Source => _bytes.Part(26, 4);

    public BpfField Destination => _bytes.Part(30, 4);

    public BpfField IcmpType => _bytes.Part(34, 1);

    public BpfField SourcePort => _bytes.Part(34, 2);

    public BpfField DestinationPort => _bytes.Part(36, 2);

    public BpfField Sequence => _bytes.Part(38, 4);

    public BpfField Vni => _bytes.Part(46, 4);

    public BpfField Flags => _bytes.Part(47, 1);

    /// <summary>Whether this is the first packet of a TCP connection.</summary>
    public BpfCondition Opens => (Flags & (Syn | Ack)).Is(Syn);

    public BpfCondition Is(ProtocolType protocol) => _bytes.Part(23, 1).Is((int)protocol);

    /// <summary>Changes the packet, which must be of TCP or ICMP.</summary>
    public void SetDestination(BpfValue address)
    {
        const int ofPseudoHeader = 0x10;
        _program.If(Is(ProtocolType.Tcp), () =>
            _program.Call(BpfFunction.L4CsumReplace, BpfProgram.Packet, TcpChecksumOffset, Destination, address, ofPseudoHeader | 4));
        ChangeIpHeader(Destination, address);
    }

    public void SetTimeToLive(BpfValue hops) => ChangeIpHeader(TimeToLive, hops);

    /// <summary>Changes the packet but not this copy. The checksums stay right.</summary>
    public void SwapAddresses()
    {
        _program.Write(Source.Offset - _bytes.Offset, Destination);
        _program.Write(Destination.Offset - _bytes.Offset, Source);
    }

    /// <summary>Sends the packet out of the device on which it arrived.</summary>
    public void SendTo(BpfField hardware)
    {
        BpfField both = _program.Variable(12);
        _program.Set(both.Part(0, 6), hardware);
        _program.Set(both.Part(6, 6), Receiver);
        _program.Write(0, both);
        _program.Return(_program.Call(BpfFunction.Redirect, BpfProgram.Device, 0));
    }

    /// <summary>Puts these headers of IP and UDP at the start of the packet, with its lengths and checksum.</summary>
    public void WriteAsDatagram()
    {
        SetLength(16, BpfProgram.Length - IpOffset);
        SetLength(38, BpfProgram.Length - TransportOffset);
        _program.Set(_bytes.Part(IpChecksumOffset, 2), 0xffff);
        _program.Write(0, _bytes);
        BpfField header = _bytes.Part(IpOffset, TransportOffset - IpOffset);
        BpfValue sum = _program.Call(BpfFunction.CsumDiff, 0, 0, header.Address, header.Bytes, 0);
        _program.Call(BpfFunction.L3CsumReplace, BpfProgram.Packet, IpChecksumOffset, 0, sum, 0);

        void SetLength(int offset, BpfValue length)
        {
            _program.Set(_bytes.Part(offset, 1), length >> 8);
            _program.Set(_bytes.Part(offset + 1, 1), length);
        }
    }

    private void ChangeIpHeader(BpfField field, BpfValue value)
    {
        _program.Call(BpfFunction.L3CsumReplace, BpfProgram.Packet, IpChecksumOffset, field, value, 4);
        _program.Set(field, value);
        _program.Write(field.Offset - _bytes.Offset, field);
    }

    /// <summary>The header of IP begins at a word.</summary>
    private static BpfField Aligned(BpfProgram program, int bytes) => program.Variable(2 + bytes).Part(2, bytes);
}
