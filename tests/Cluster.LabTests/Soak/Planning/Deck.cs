namespace Cluster.LabTests.Soak.Planning;

/// <summary>Deals each item once before it repeats any, so that a short run is varied too.</summary>
internal sealed class Deck<T>(IEnumerable<T> items, Random random)
{
    private readonly T[] _items = [.. items];
    private int _dealt;

    public T Deal()
    {
        int position = _dealt++ % _items.Length;
        if (position == 0)
            random.Shuffle(_items);
        return _items[position];
    }
}
