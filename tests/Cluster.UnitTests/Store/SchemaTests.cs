using Cluster.Api.Codec;
using Cluster.Store;
using Cluster.Store.Kinds;
using Xunit;

namespace Cluster.UnitTests.Store;

public sealed class SchemaTests
{
    [Fact]
    public void Every_table_has_its_kind_in_its_place() => Assert.Equal(Enum.GetValues<Table>(), Schema.All.Select(kind => kind.Table));

    [Fact]
    public void Every_kind_has_a_format_for_its_rows_and_keys() =>
        Assert.Equal(Schema.All.Select(kind => (kind.RowType, kind.KeyType)), RowFormats.All.Select(format => (format.RowType, format.KeyType)));
}
