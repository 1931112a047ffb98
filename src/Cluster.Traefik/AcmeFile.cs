using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Model.Parsing;

namespace Cluster.Traefik;

/// <summary>The certificates of all resolvers in an <c>acme.json</c> of Traefik 2 or 3. Its accounts are ignored.</summary>
public sealed class AcmeFile
{
    /// <summary>A secret outside stacks whose name ends like this has such a file.</summary>
    public const string SecretSuffix = "acme.json";

    private const int MaxEntryLength = 64 << 10;

    private readonly List<AcmeEntry> _entries = [];
    private readonly List<string> _faults = [];

    public static AcmeFile Parse(ReadOnlySpan<byte> content)
    {
        AcmeFile file = new();
        try
        {
            string text = TextFileDecoder.DecodeSecret(content);
            IEnumerable<JsonNode?> entries = (JsonNode.Parse(text) as JsonObject ?? []).SelectMany(static resolver =>
                (resolver.Value as JsonObject)?["Certificates"] as JsonArray ?? []
            );
            foreach (JsonObject entry in entries.OfType<JsonObject>())
            {
                file.Add(entry);
            }
        }
        catch (Exception e) when (e is JsonException or ArgumentException or InvalidOperationException)
        {
            // The exception's message may quote a key.
            file._faults.Add("the file is not valid JSON");
        }

        if (file is { _entries: [], _faults: [] })
        {
            file._faults.Add("the file has no certificates of Traefik 2 or 3");
        }

        return file;
    }

    /// <summary>Returns a file with only these certificates.</summary>
    public static byte[] Write(IEnumerable<AcmeEntry> entries)
    {
        JsonNode[] certificates =
        [
            .. entries.Select(static entry => new JsonObject
            {
                ["domain"] = new JsonObject { ["main"] = entry.Name },
                ["certificate"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(entry.Chain)),
                ["key"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(entry.Key)),
            }),
        ];
        JsonObject file = new() { ["imported"] = new JsonObject { ["Certificates"] = new JsonArray(certificates) } };
        return Encoding.UTF8.GetBytes(file.ToJsonString());
    }

    public IEnumerable<AcmeEntry> UsableAt(DateTimeOffset now) => _entries.Where(entry => now < entry.NotAfter);

    /// <summary>Says for each other entry why it is skipped. The lines have text from the file.</summary>
    public IEnumerable<string> SkippedAt(DateTimeOffset now) =>
        _entries
            .Except(UsableAt(now))
            .Select(static entry =>
                Skipped(
                    entry.Name,
                    string.Create(CultureInfo.InvariantCulture, $"it expired on {entry.NotAfter:yyyy-MM-dd}")
                )
            )
            .Concat(_faults);

    private static string Skipped(string name, string reason) => $"the certificate of {name} is skipped: {reason}";

    private static string Decode(JsonNode? value) => Encoding.UTF8.GetString(Convert.FromBase64String($"{value}"));

    private void Add(JsonObject entry)
    {
        string name = (entry["domain"] as JsonObject)?["main"]?.ToString() ?? "an unnamed domain";
        try
        {
            string chain = Decode(entry["certificate"]);
            string key = Decode(entry["key"]);
            using X509Certificate2 leaf = X509Certificate2.CreateFromPem(chain, key);
            if (chain.Length + key.Length > MaxEntryLength)
            {
                _faults.Add(Skipped(name, "it has more than 64 KiB"));
            }
            else if (leaf.Issuer.Contains("(STAGING)", StringComparison.Ordinal))
            {
                _faults.Add(Skipped(name, "browsers do not trust the staging server of Let's Encrypt"));
            }
            else
            {
                _entries.Add(new AcmeEntry(name, chain, key, leaf.NotAfter.ToUniversalTime()));
            }
        }
        catch (Exception e) when (e is FormatException or CryptographicException or ArgumentException)
        {
            _faults.Add(Skipped(name, "it is not a certificate with its key"));
        }
    }
}

/// <summary>A certificate of an <see cref="AcmeFile"/> that fits its key. Never printed.</summary>
/// <param name="Name">Its main domain, as the file claims.</param>
/// <param name="Chain">In PEM, as is the key.</param>
public sealed record AcmeEntry(string Name, string Chain, string Key, DateTimeOffset NotAfter)
{
    public override string ToString() => $"{Name} ***";
}
