using System.Globalization;
using Cluster.Manager.Routes.Acme;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;

namespace Cluster.Manager.Routes.Dns01;

/// <summary>
/// The variables of a DNS provider, from a secret with lines of NAME=VALUE. Whoever edits the secret must not be able to
/// run programs or read files on a manager, so only the provider's documented variables pass, and none that names a file.
/// </summary>
internal sealed class LegoCredentials
{
    private const int MaxBytes = 64 << 10;

    /// <summary>Shorter values are numbers and switches, and hiding them would garble messages.</summary>
    private const int MinHiddenLength = 5;

    /// <summary>The longest default of lego's providers, which its help does not state in every version.</summary>
    private const int MaxDefaultPropagationSeconds = 60 * 60;

    /// <summary>The certificate of <see cref="LegoEndpoint"/> must outlast the order.</summary>
    private const int MaxPropagationSeconds = 12 * 60 * 60;

    private static readonly string[] FileSuffixes =
    [
        "_FILE",
        "_PATH",
        "_DIR",
        "_LOCATION",
        "_EDGERC",
        "_CA_CERTIFICATE",
    ];

    private readonly Dictionary<string, string> _variables = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, string> Variables => _variables;

    /// <summary>The longest that lego may wait for the record to appear. It gives up by itself.</summary>
    public TimeSpan PropagationTimeout
    {
        get
        {
            long longest = _variables
                .Where(static one => one.Key.EndsWith("_PROPAGATION_TIMEOUT", StringComparison.Ordinal))
                .Select(static one =>
                    long.TryParse(one.Value, CultureInfo.InvariantCulture, out long seconds) ? seconds : 0
                )
                .Append(MaxDefaultPropagationSeconds)
                .Max();
            return TimeSpan.FromSeconds(Math.Min(longest, MaxPropagationSeconds));
        }
    }

    /// <exception cref="AcmeException">A line is not allowed. The message quotes nothing from the secret.</exception>
    public static LegoCredentials Read(SecretRecord secret, IEnumerable<string> documented)
    {
        if (
            secret.Content.Length > MaxBytes
            || !TextFileDecoder.TryDecode(secret.Content.AsSpan(), out string? text, out _)
        )
        {
            throw new AcmeException($"secret {secret.Name} must be text of at most 64 KiB, with lines of NAME=VALUE");
        }

        string[] allowed = [.. documented.Where(static name => !NamesFile(name)), "LEGO_DISABLE_CNAME_SUPPORT"];
        LegoCredentials credentials = new();
        foreach ((int number, string name, string value) in SettingLine.Parse(text))
        {
            string place = $"secret {secret.Name}, line {number}";
            if (name.Length == 0)
            {
                throw new AcmeException($"{place}: expected NAME=VALUE");
            }

            if (!allowed.Contains(name))
            {
                string cause = NamesFile(name)
                    ? "variables that name files are not allowed"
                    : "the DNS provider has no such variable";
                throw new AcmeException($"{place}: {cause}; use {string.Join(", ", allowed)}");
            }

            credentials._variables[name] = value;
        }

        return credentials;
    }

    /// <summary>Hides the values in lego's output, where providers quote their URLs and requests.</summary>
    public string Redact(string text)
    {
        // Some values are lists such as DOMAIN:TOKEN, whose parts appear alone.
        IEnumerable<string> hidden = _variables
            .Values.SelectMany(static value => value.Split(':', ',', '@').Append(value))
            .Where(static value => value.Length >= MinHiddenLength)
            .SelectMany(static value =>
                new[]
                {
                    value,
                    Uri.EscapeDataString(value),
                    Uri.EscapeDataString(value).Replace("%20", "+", StringComparison.Ordinal),
                }
            );
        foreach (string value in hidden.OrderByDescending(static value => value.Length))
        {
            text = text.Replace(value, "***", StringComparison.Ordinal);
        }

        return text;
    }

    private static bool NamesFile(string name) =>
        FileSuffixes.Any(suffix => name.EndsWith(suffix, StringComparison.Ordinal));
}
