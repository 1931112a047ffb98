using System.Reflection;
using Cluster.Model.Hashing;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Model.Hashing;

public sealed class AssignmentDigestTests
{
    [Fact]
    public void Depends_on_all_but_the_observed_state()
    {
        Check<TaskAssignment>(AssignmentDigest.Of, nameof(TaskAssignment.ObservedState));
        Check<NodeEndpoint>(AssignmentDigest.Of);
        Check<NetworkAssignment>(AssignmentDigest.Of);
        Check<ServiceEndpoint>(AssignmentDigest.Of);
        Check<TaskEndpoint>(AssignmentDigest.Of);
        Check<ContainerAttachment>(AssignmentDigest.Of);
    }

    [Fact]
    public void Of_a_secret_nothing_depends_on_its_content()
    {
        SecretRecord file = Samples.File;
        Assert.Equal(AssignmentDigest.Of(file), AssignmentDigest.Of(file with { Content = [7], Labels = Labels.Empty }));
        Assert.NotEqual(AssignmentDigest.Of(file), AssignmentDigest.Of(file with { Id = new(7) }));
    }

    private static void Check<T>(Func<T, UInt128> digest, params string[] without)
        where T : class
    {
        for (int seed = 0; seed < 20; seed++)
        {
            RandomModel random = new(seed);
            T content = random.Next<T>();
            foreach (PropertyInfo property in typeof(T).GetProperties().Where(p => p.SetMethod is not null))
            {
                bool isSame = digest(content) == digest(random.WithOther(content, property));
                Assert.True(isSame == without.Contains(property.Name), $"{typeof(T).Name}.{property.Name}");
            }
        }
    }
}
