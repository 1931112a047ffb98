namespace Cluster.Network.Bpf;

/// <summary>An operand of a <see cref="BpfProgram"/>.</summary>
internal abstract record BpfValue
{
    public static implicit operator BpfValue(int number) => new Constant(number);

    public static implicit operator BpfValue(BpfMap map) => new Map(map.Descriptor);

    public static BpfValue operator +(BpfValue left, BpfValue right) => new Calculation(0x0f, left, right);

    public static BpfValue operator -(BpfValue left, BpfValue right) => new Calculation(0x1f, left, right);

    public static BpfValue operator |(BpfValue left, BpfValue right) => new Calculation(0x4f, left, right);

    public static BpfValue operator &(BpfValue left, BpfValue right) => new Calculation(0x5f, left, right);

    public static BpfValue operator <<(BpfValue left, BpfValue right) => new Calculation(0x6f, left, right);

    public static BpfValue operator >>(BpfValue left, BpfValue right) => new Calculation(0x7f, left, right);

    public static BpfValue operator %(BpfValue left, BpfValue right) => new Calculation(0x9f, left, right);

    public BpfCondition Is(BpfValue other) => new(this, 0x15, 0x55, other);

    public BpfCondition IsNot(BpfValue other) => !Is(other);

    public BpfCondition IsBelow(BpfValue other) => new(this, 0xa5, 0x35, other);

    /// <summary>A number of 32 bits without a sign.</summary>
    public sealed record Constant(int Number) : BpfValue;

    public sealed record Register(int Number) : BpfValue;

    public sealed record Map(int Descriptor) : BpfValue;

    public sealed record Pointer(BpfField To) : BpfValue;

    public sealed record Calculation(int Opcode, BpfValue Left, BpfValue Right) : BpfValue;
}

/// <summary>Bytes in memory, at an offset from the address in a register.</summary>
internal sealed record BpfField(int Base, int Offset, int Bytes) : BpfValue
{
    public BpfValue Address => new Pointer(this);

    public BpfField Part(int offset, int bytes) => new(Base, Offset + offset, bytes);

    public BpfField Word(int number) => Part(4 * number, 4);
}

/// <summary>A comparison, with the opcodes that jump when it holds and when it fails.</summary>
internal sealed record BpfCondition(BpfValue Left, int Holds, int Fails, BpfValue Right)
{
    public static BpfCondition operator !(BpfCondition condition) => condition with { Holds = condition.Fails, Fails = condition.Holds };
}
