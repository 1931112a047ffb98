using Cluster.Model.Parsing;

namespace Cluster.Model.Routes.Middlewares;

/// <summary>Compresses responses for clients that accept it.</summary>
public sealed record Compression : RouteMiddleware
{
    public const long DefaultMinBytes = 1024;

    /// <summary>In order of preference; empty for br and gzip.</summary>
    public ValueList<string> Encodings { get; init; } = [];

    public long MinBytes { get; init; } = DefaultMinBytes;

    /// <summary>Media types such as <c>text/*</c> or <c>*/*</c>; empty for the usual types that compress well.</summary>
    public ValueList<string> Types { get; init; } = [];

    public ValueList<string> ExcludedTypes { get; init; } = [];

    public override bool IsOptional => true;

    internal static Compression Read(OptionReader options) =>
        new()
        {
            Encodings = options.Words("compress"),
            MinBytes = options.Parsed("compress-min", ByteSize.Parse, DefaultMinBytes),
            Types = options.Words("compress-type"),
            ExcludedTypes = options.Words("compress-except"),
        };

    internal override void Write(OptionWriter options) =>
        options
            .Switch("compress", Encodings.IsEmpty)
            .Each("compress", Encodings)
            .Number("compress-min", MinBytes, DefaultMinBytes)
            .Each("compress-type", Types)
            .Each("compress-except", ExcludedTypes);

    internal override string? FindProblem() =>
        OptionChecks.Each("compress", Encodings, static name => name is "br" or "gzip", "br or gzip")
        ?? OptionChecks.Each("compress-type", Types, IsMediaType, "a media type such as text/html")
        ?? OptionChecks.Each("compress-except", ExcludedTypes, IsMediaType, "a media type such as text/html")
        ?? OptionChecks.Range("compress-min", MinBytes, 0, int.MaxValue);

    private static bool IsMediaType(string text) => text.Split('/') is [{ Length: > 0 }, { Length: > 0 }];
}
