using Cluster.Store.Maps;
using Xunit;

namespace Cluster.UnitTests.Store.Maps;

public sealed class KeySetTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(20)]
    [InlineData(500)]
    public void Every_version_keeps_its_keys_in_order(int keys)
    {
        Random random = new(keys);
        SortedSet<int> expected = [];
        List<(KeySet<int> Set, int[] Keys)> versions = [(KeySet<int>.Empty, [])];
        for (int i = 0; i < 2_000; i++)
        {
            (int key, KeySet<int> last) = (random.Next(keys), versions[^1].Set);
            expected.SymmetricExceptWith([key]);
            versions.Add((expected.Contains(key) ? last.With(key) : last.Without(key), [.. expected]));
        }

        Assert.All(versions, static version => Assert.Equal(version.Keys, version.Set.ToArray()));
    }
}
