using Case = Cluster.Api.Storage.Row.RowOneofCase;

namespace Cluster.Api.Codec;

/// <summary>
/// Defines the encoding of one table's records and keys. On the wire, a key is the record's message with only the key
/// fields set.
/// </summary>
internal abstract class RowFormat(Case tag, Type rowType, Type keyType)
{
    /// <summary>The field of <see cref="Storage.Row"/> that identifies the table.</summary>
    public Case Tag => tag;

    public Type RowType => rowType;

    public Type KeyType => keyType;

    public abstract Storage.Row RowToProto(object row);

    public abstract object RowToModel(Storage.Row proto);

    public abstract Storage.Row KeyToProto(object key);

    public abstract object KeyToModel(Storage.Row proto);
}

/// <param name="tag">The table's field in <see cref="Storage.Row"/>.</param>
/// <param name="name">Its name, for errors.</param>
/// <param name="wrap">Sets the field.</param>
/// <param name="unwrap">Gets the field.</param>
internal sealed class RowFormat<TKey, TRow, TProto>(Case tag, string name, Func<TProto, Storage.Row> wrap, Func<Storage.Row, TProto> unwrap)
    : RowFormat(tag, typeof(TRow), typeof(TKey))
    where TKey : struct
    where TRow : class
    where TProto : class
{
    public required Func<TRow, TProto> WriteRow { get; init; }

    public required Func<TProto, TRow> ReadRow { get; init; }

    public required Func<TKey, TProto> WriteKey { get; init; }

    public required Func<TProto, TKey> ReadKey { get; init; }

    public override Storage.Row RowToProto(object row) => wrap(WriteRow((TRow)row));

    public override object RowToModel(Storage.Row proto) => FieldReader.Required(unwrap(proto), name, ReadRow);

    public override Storage.Row KeyToProto(object key) => wrap(WriteKey((TKey)key));

    public override object KeyToModel(Storage.Row proto) => FieldReader.Required(unwrap(proto), name, ReadKey);
}

/// <summary>
/// Encodes the store's records, with one record type per table; see <see cref="RowFormats"/>. Equal records have equal
/// bytes.
/// </summary>
public static class RowCodec
{
    public static Storage.Row ToProto(object row) => RowFormats.OfRow(row).RowToProto(row);

    public static object ToModel(Storage.Row row) => RowFormats.Of(row).RowToModel(row);
}

/// <summary>
/// Encodes record keys, such as <see cref="Model.Ids.TaskId"/>, for deletes. A key's type identifies its table. On the
/// wire, a key is the record's message with only the key fields set.
/// </summary>
public static class RowKeyCodec
{
    public static Storage.Row ToProto(object key) => RowFormats.OfKey(key).KeyToProto(key);

    public static object ToModel(Storage.Row row) => RowFormats.Of(row).KeyToModel(row);
}
