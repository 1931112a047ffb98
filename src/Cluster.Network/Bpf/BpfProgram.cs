using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Bpf;

/// <summary>
/// Writes a program that the kernel runs for each packet of a device. Each method appends instructions (RFC 9669), so a
/// program reads from top to bottom. Variables live on its stack. The kernel's verifier refuses a program that could harm it.
/// </summary>
internal sealed class BpfProgram
{
    /// <summary>The packet, as the first argument of the kernel's functions.</summary>
    public static readonly BpfValue Packet = new BpfValue.Register(Context);

    /// <summary>Fields of <c>struct __sk_buff</c>.</summary>
    public static readonly BpfField Length = new(Context, 0, 4), PacketType = new(Context, 4, 4);
    public static readonly BpfField Mark = new(Context, 8, 4), Device = new(Context, 40, 4);

    private const int Result = 0, Context = 6, Scratch = 7, Stack = 10;
    private const int Add = 0x07, LoadWide = 0x18, Get = 0x61, Put = 0x63, Invoke = 0x85, Exit = 0x95, MoveNumber = 0xb4, Move = 0xbf;
    private const int WithRegister = 0x08;

    private readonly List<long> _code = [];
    private readonly BpfField _key, _value;
    private int _stackBytes;

    public BpfProgram()
    {
        (_key, _value) = (Variable(), Variable());
        Emit(Move, Context, 1);
    }

    public BpfField Variable(int bytes = BpfRow.Bytes) => new(Stack, -(_stackBytes += (bytes + 7) & ~7), bytes);

    public void Set(BpfField field, BpfValue value)
    {
        if (field.Bytes == 6 && value is BpfField hardware)
        {
            for (int at = 0; at < field.Bytes; at += 2) Set(field.Part(at, 2), hardware.Part(at, 2));
            return;
        }

        Evaluate(Scratch, value);
        Emit(Put | SizeOf(field), field.Base, Scratch, field.Offset);
    }

    /// <summary>Fills a <see cref="BpfRow"/>. Each part begins a word.</summary>
    public void SetRow(BpfField row, params BpfValue[] parts)
    {
        for (int at = 0; at < row.Bytes; at += 8) Set(row.Part(at, 8), 0);
        int word = 0;
        foreach (BpfValue part in parts)
        {
            int bytes = part is BpfField { Bytes: 6 } ? 6 : 4;
            Set(row.Part(4 * word, bytes), part);
            word += (bytes + 3) / 4;
        }
    }

    /// <summary>The result is valid until the next call.</summary>
    public BpfValue Call(BpfFunction function, params BpfValue[] arguments)
    {
        for (int i = 0; i < arguments.Length; i++) Evaluate(i + 1, arguments[i]);
        Emit(Invoke, number: (int)function);
        return new BpfValue.Register(Result);
    }

    /// <summary>Whether the map has the key. If so, its value is copied.</summary>
    public BpfCondition Find(BpfMap map, BpfValue[] key, BpfField? into = null)
    {
        SetRow(_key, key);
        BpfCondition isFound = Call(BpfFunction.MapLookupElem, map, _key.Address).IsNot(0);
        if (into is null) return isFound;
        If(isFound, () =>
        {
            for (int at = 0; at < into.Bytes; at += 8) Set(into.Part(at, 8), new BpfField(Result, at, 8));
        });
        return isFound;
    }

    public void Store(BpfMap map, BpfValue[] key, params BpfValue[] value)
    {
        SetRow(_key, key);
        SetRow(_value, value);
        Call(BpfFunction.MapUpdateElem, map, _key.Address, _value.Address, 0);
    }

    public void Delete(BpfMap map, BpfValue[] key)
    {
        SetRow(_key, key);
        Call(BpfFunction.MapDeleteElem, map, _key.Address);
    }

    /// <summary>Copies bytes into the packet.</summary>
    public void Write(int offset, BpfField bytes) =>
        If(Call(BpfFunction.SkbStoreBytes, Packet, offset, bytes.Address, bytes.Bytes, 0).IsNot(0), Drop);

    public void If(BpfCondition condition, Action then)
    {
        Evaluate(Scratch, condition.Left);
        if (condition.Right is BpfValue.Constant { Number: >= 0 } constant)
        {
            Emit(condition.Fails, Scratch, number: constant.Number);
        }
        else
        {
            Evaluate(Scratch + 1, condition.Right);
            Emit(condition.Fails | WithRegister, Scratch, Scratch + 1);
        }

        int after = _code.Count;
        then();
        _code[after - 1] |= (long)(_code.Count - after) << 16;
    }

    public void Return(BpfValue verdict)
    {
        Evaluate(Result, verdict);
        Emit(Exit);
    }

    /// <summary>Leaves the packet to other filters, and then to the kernel (TC_ACT_UNSPEC).</summary>
    public void Pass() => Return(-1);

    public void PassUnless(BpfCondition condition) => If(!condition, Pass);

    public void Drop() => Return(2);

    public SafeFileHandle Load() => Interop.LoadBpfProgram([.. _code]);

    /// <summary>A calculation also uses the next register.</summary>
    private void Evaluate(int register, BpfValue value)
    {
        switch (value)
        {
            case BpfValue.Constant constant:
                Emit(MoveNumber, register, number: constant.Number);
                break;
            case BpfValue.Register source:
                Emit(Move, register, source.Number);
                break;
            case BpfField field:
                Emit(Get | SizeOf(field), register, field.Base, field.Offset);
                break;
            case BpfValue.Pointer pointer:
                Emit(Move, register, pointer.To.Base);
                Emit(Add, register, number: pointer.To.Offset);
                break;
            case BpfValue.Map map:
                Emit(LoadWide, register, source: 1, number: map.Descriptor);
                Emit(0);
                break;
            case BpfValue.Calculation calculation:
                Evaluate(register, calculation.Left);
                Evaluate(register + 1, calculation.Right);
                Emit(calculation.Opcode, register, register + 1);
                break;
        }
    }

    private static int SizeOf(BpfField field) => field.Bytes switch
    {
        4 => 0x00,
        2 => 0x08,
        1 => 0x10,
        8 => 0x18,
        _ => throw new ArgumentException($"no register takes {field.Bytes} bytes", nameof(field)),
    };

    private void Emit(int opcode, int target = 0, int source = 0, int offset = 0, int number = 0) =>
        _code.Add((long)number << 32 | (uint)(offset << 16 | source << 12 | target << 8 | opcode));
}
