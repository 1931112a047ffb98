namespace Cluster.Model.Parsing;

/// <summary>Parses Docker's storage options, of which only the size of the writable layer exists here.</summary>
public static class StorageOptionSyntax
{
    public const string SizeKey = "size";

    /// <summary>Returns the bytes of an option such as <c>size=2g</c>.</summary>
    public static Result<long> Parse(string option) =>
        option.Split('=', 2) is [SizeKey, var size]
            ? ByteSize.Parse(size)
            : ClusterError.Invalid(
                $"storage option '{option}' is not supported: you can use size=SIZE, such as size=2g"
            );
}
