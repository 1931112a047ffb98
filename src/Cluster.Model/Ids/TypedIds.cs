namespace Cluster.Model.Ids;

/// <summary>Identifies a cluster. Part of every certificate, log header and join.</summary>
public readonly record struct ClusterId(UInt128 Value) : ITypedId<ClusterId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static ClusterId From(UInt128 value) => new(value);
    public int CompareTo(ClusterId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

/// <summary>Identifies a node for as long as it belongs to one cluster.</summary>
public readonly record struct NodeId(UInt128 Value) : ITypedId<NodeId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static NodeId From(UInt128 value) => new(value);
    public int CompareTo(NodeId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

/// <summary>Identifies a service.</summary>
public readonly record struct ServiceId(UInt128 Value) : ITypedId<ServiceId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static ServiceId From(UInt128 value) => new(value);
    public int CompareTo(ServiceId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

/// <summary>Identifies a task: one attempt to run a container for a slot. Never reused.</summary>
public readonly record struct TaskId(UInt128 Value) : ITypedId<TaskId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static TaskId From(UInt128 value) => new(value);
    public int CompareTo(TaskId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);

    /// <summary>
    /// The id's first digits. As in Docker, they are the container's host name unless the user sets one.
    /// </summary>
    public string ShortText => ToString()[..12];
}

/// <summary>The first 128 bits of the SHA-256 of a task template's canonical encoding.</summary>
public readonly record struct TemplateId(UInt128 Value) : ITypedId<TemplateId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static TemplateId From(UInt128 value) => new(value);
    public int CompareTo(TemplateId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

/// <summary>Identifies a secret or config.</summary>
public readonly record struct SecretId(UInt128 Value) : ITypedId<SecretId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static SecretId From(UInt128 value) => new(value);
    public int CompareTo(SecretId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

/// <summary>Identifies a network of the cluster.</summary>
public readonly record struct NetworkId(UInt128 Value) : ITypedId<NetworkId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static NetworkId From(UInt128 value) => new(value);
    public int CompareTo(NetworkId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

/// <summary>Identifies a local volume that has copies or is moving.</summary>
public readonly record struct VolumeId(UInt128 Value) : ITypedId<VolumeId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static VolumeId From(UInt128 value) => new(value);
    public int CompareTo(VolumeId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

/// <summary>Identifies a stack.</summary>
public readonly record struct StackId(UInt128 Value) : ITypedId<StackId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static StackId From(UInt128 value) => new(value);
    public int CompareTo(StackId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

/// <summary>A client's idempotency key for one mutation, so that a retry gets the original response.</summary>
public readonly record struct RequestId(UInt128 Value) : ITypedId<RequestId>
{
    public bool IsNone => Value == UInt128.Zero;
    public static RequestId From(UInt128 value) => new(value);
    public int CompareTo(RequestId other) => Value.CompareTo(other.Value);
    public override string ToString() => IsNone ? "" : Base36.Format(Value);
}

/// <summary>
/// The id of one kind of object. Each kind has its own type, so that ids cannot be mixed up. An id is formatted as 25
/// base-36 digits. Zero means "none" and is formatted as an empty string.
/// </summary>
public interface ITypedId<TSelf> : IComparable<TSelf>, IEquatable<TSelf> where TSelf : struct, ITypedId<TSelf>
{
    static abstract TSelf From(UInt128 value);
}

public static class TypedIdText
{
    extension<TId>(TId) where TId : struct, ITypedId<TId>
    {
        public static TId Parse(string text) =>
            TryParse(text, out TId id) ? id : throw new FormatException($"'{text}' is not a {typeof(TId).Name} (25 base-36 digits)");

        /// <summary>An empty string parses as "none".</summary>
        public static bool TryParse(string? text, out TId id)
        {
            UInt128 value = UInt128.Zero;
            bool isId = string.IsNullOrEmpty(text) || Base36.TryParse(text, out value);
            id = TId.From(value);
            return isId;
        }
    }
}

/// <summary>The source of new ids: the system's random generator in production, the seed in the simulator.</summary>
public interface IIdSource
{
    /// <summary>Returns a non-zero number that was not returned before.</summary>
    UInt128 Next();
}
