using Cluster.Compose;
using Cluster.Compose.Export;
using Cluster.Model.Specs;

namespace Cluster.UnitTests.Compose.Fuzzing;

/// <summary>
/// What holds for every input, whatever is in it: reading ends with a stack or with errors that have their places, and takes little more work than
/// the input is long; what comes out says the same when it is read again. Work is counted in bytes allocated, which are the same on each machine.
/// </summary>
internal static class Expectations
{
    private const long BytesForNothing = 20 << 20, BytesForCharacter = 4_000;

    /// <returns>What does not hold, beginning with a word for its kind; else null.</returns>
    public static string? BreachOf(FuzzInput input)
    {
        try
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            ComposeResult result = input.Read(DocumentForm.Replaced);
            long bytes = GC.GetAllocatedBytesForCurrentThread() - before;
            if (bytes > BytesForNothing + (input.Length * BytesForCharacter)) return $"work: {bytes} bytes for {input.Length} characters";
            if (result.Stack is { } stack) return Again(input, stack, result.Document!);
            if (result.Errors.Count == 0) return "silence: neither a stack nor an error";
            return result.Errors.FirstOrDefault(error => error.File.Length == 0 || error.Line < 1 || error.Column < 1 || error.Message.Length == 0)
                is { } error ? $"place: an error has none: {error}" : null;
        }
        catch (Exception e)
        {
            return $"exception: {e.GetType().Name}\n{e}";
        }
    }

    private static string? Again(FuzzInput input, StackSpec stack, string document) =>
        Difference("normal form", input, document, stack)
        ?? (input.Read(DocumentForm.Replaced, document).Document is var again && again == document ? null : $"unstable:\n{document}\n{again}")
        ?? Difference("form with variables", input, input.Read(DocumentForm.WithVariables).Document!, stack)
        ?? Difference("exported file", input, ComposeWriter.Write(stack), stack, isExported: true);

    private static string? Difference(string what, FuzzInput input, string document, StackSpec stack, bool isExported = false)
    {
        ComposeResult result = input.Read(DocumentForm.None, document);
        if (result.Stack is not { } again) return $"{what} refused: {result.Errors[0]}\n{document}";

        // Secrets, and what is no plain text, must be there already for an exported file.
        var written = again.Secrets.Select(file => (file.Kind, file.Name)).ToHashSet();
        if (isExported) stack = stack with { Secrets = stack.Secrets.Where(file => written.Contains((file.Kind, file.Name))).ToValueList() };

        // Cluster volumes outlive their stack, so an exported file calls them external.
        if (isExported) stack = stack with { CsiVolumes = [] };
        return again.Equals(stack) ? null : $"{what} differs:\n{document}\n{Changes(stack, again)}";
    }

    private static string Changes(StackSpec one, StackSpec other)
    {
        string[] before = Lines(one), after = Lines(other);
        return string.Join('\n', before.Except(after).Select(line => "- " + line).Concat(after.Except(before).Select(line => "+ " + line)));
    }

    private static string[] Lines(StackSpec stack) => ComposeWriter.Write(stack).Split('\n');
}
