using Cluster.Compose;
using Cluster.Compose.Export;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Compose;

/// <summary>Files as people have them, each with what it must give: see <see cref="ComposeFile"/>.</summary>
public sealed class ComposeFileTests
{
    public static TheoryData<string> Names => [.. ComposeFile.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Gives_what_the_file_says(string name)
    {
        ComposeFile file = ComposeFile.All[name];
        string outcome = file.Outcome();
        Assert.True(outcome == file.Expected, $"{name} gives this now, and its comments say something else:\n{outcome}\n");
    }

    /// <summary>Each stack is also an example for <see cref="ComposeWriter"/>. Secrets are external in what that writes.</summary>
    [Fact]
    public void Gives_the_same_stacks_when_they_are_written_and_read_again()
    {
        ComposeDirectory directory = new();
        foreach (ComposeFile file in ComposeFile.All.Values)
        {
            if (file.Result.Stack is not { } stack) continue;
            string written = ComposeWriter.Write(stack);
            ComposeResult again = directory.Read(written);
            Assert.True(again.Stack is not null, $"{file.Name}: {string.Join('\n', again.Errors)}\n{written}");
            Assert.Equal([file.Name, .. StackText.Of(WithoutSecrets(stack))], [file.Name, .. StackText.Of(WithoutSecrets(again.Stack!))]);
            Assert.Equal(WithoutSecrets(stack), WithoutSecrets(again.Stack!));
        }
    }

    [Fact]
    public void Every_file_is_read() => Assert.Empty(ComposeFile.AllNames().Except(ComposeFile.All.Values.SelectMany(file => file.Used)));

    /// <summary>Secrets and cluster volumes are written as external ones.</summary>
    private static StackSpec WithoutSecrets(StackSpec stack) =>
        stack with { Secrets = stack.Secrets.Where(file => file.Kind == SecretKind.Config).ToValueList(), CsiVolumes = [] };
}
