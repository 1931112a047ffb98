using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Bpf;

/// <summary>A hash table in the kernel, from <see cref="BpfRow"/> to <see cref="BpfRow"/>. It lives as long as a program uses it.</summary>
internal sealed class BpfMap : IDisposable
{
    private const int Hash = 1, LeastRecentlyUsed = 9, GrowsOnDemand = 1;

    private readonly SafeFileHandle _file;
    private readonly Dictionary<BpfRow, BpfRow> _written = [];

    private BpfMap(SafeFileHandle file) => _file = file;

    public int Descriptor => (int)_file.DangerousGetHandle();

    /// <summary>Another process opens the map by this number.</summary>
    public int Id => Interop.IdOfBpfMap(_file);

    /// <summary>Creates a map that this process writes.</summary>
    public static BpfMap Table(int capacity) => new(Interop.CreateBpfMap(Hash, BpfRow.Bytes, BpfRow.Bytes, capacity, GrowsOnDemand));

    /// <summary>Creates a map that programs write. When it is full, it forgets the rows that were not used for longest.</summary>
    public static BpfMap Cache(int capacity) => new(Interop.CreateBpfMap(LeastRecentlyUsed, BpfRow.Bytes, BpfRow.Bytes, capacity, 0));

    public static BpfMap Open(int id) => new(Interop.OpenBpfMap(id));

    public BpfRow? Find(BpfRow key) => Interop.FindInBpfMap(_file, key);

    public List<(BpfRow Key, BpfRow Value)> List() => Interop.ListBpfMap<BpfRow>(_file);

    /// <summary>Deletes a row that a program has written.</summary>
    public void Delete(BpfRow key) => Interop.DeleteInBpfMap(_file, key);

    /// <summary>Writes the rows that differ from those written before, and deletes the others.</summary>
    public void Replace(IReadOnlyDictionary<BpfRow, BpfRow> rows)
    {
        foreach (BpfRow key in _written.Keys.Where(key => !rows.ContainsKey(key)))
        {
            Interop.DeleteInBpfMap(_file, key);
            _written.Remove(key);
        }

        foreach ((BpfRow key, BpfRow value) in rows)
        {
            if (_written.TryGetValue(key, out BpfRow known) && known == value) continue;
            Interop.SetInBpfMap(_file, key, value);
            _written[key] = value;
        }
    }

    public void Dispose() => _file.Dispose();
}
