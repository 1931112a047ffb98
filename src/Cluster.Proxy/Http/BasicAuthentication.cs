using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Org.BouncyCastle.Crypto.Generators;

namespace Cluster.Proxy.Http;

/// <summary>Checks the Authorization header against the lines of an htpasswd file. Thread-safe.</summary>
internal sealed class BasicAuthentication(IReadOnlyList<string> users)
{
    private const string Scheme = "Basic ",
        Alphabet = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private const int MaxHeader = 1024, MaxRemembered = 1000;

    /// <summary>A hash is slow on purpose. Wrong passwords, however many, take one processor and no more.</summary>
    private static readonly SemaphoreSlim Hashing = new(1, 1);

    /// <summary>Digests of headers that were accepted, since browsers send the password with every request.</summary>
    private readonly ConcurrentDictionary<string, bool> _accepted = new(StringComparer.Ordinal);

    public async ValueTask<bool> AcceptsAsync(string header, CancellationToken ct)
    {
        if (header.Length > MaxHeader || !header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            || !Base64.IsValid(header.AsSpan(Scheme.Length))) return false;
        byte[] login = Convert.FromBase64String(header[Scheme.Length..]);
        string digest = Convert.ToBase64String(SHA256.HashData(login));
        if (_accepted.ContainsKey(digest)) return true;
        await Hashing.WaitAsync(ct);
        try
        {
            if (!await Task.Run(() => Accepts(login), ct)) return false;
            if (_accepted.Count < MaxRemembered) _accepted[digest] = true;
            return true;
        }
        finally
        {
            Hashing.Release();
        }
    }

    /// <summary>Returns the name in a header that was accepted, as the value for another header.</summary>
    public static string UserOf(string header) => Encoding.Latin1.GetString(Convert.FromBase64String(header[Scheme.Length..])).Split(':')[0];

    private bool Accepts(byte[] login)
    {
        int colon = Array.IndexOf(login, (byte)':');
        if (colon < 0) return false;
        string name = Encoding.UTF8.GetString(login, 0, colon + 1);
        string? own = users.FirstOrDefault(user => user.StartsWith(name, StringComparison.Ordinal));

        // An unknown name takes as long as a known one.
        return Matches((own ?? users[0]).Split(':', 2)[1], login[(colon + 1)..]) && own is not null;
    }

    private static bool Matches(string hash, byte[] password)
    {
        if (!hash.StartsWith("$2", StringComparison.Ordinal))
        {
            string computed = hash[0] == '$'
                ? Apr1(hash.Split('$')[2], password)
                : "{SHA}" + Convert.ToBase64String(SHA1.HashData(password));
            return CryptographicOperations.FixedTimeEquals(
                Encoding.UTF8.GetBytes(computed), Encoding.UTF8.GetBytes(hash));
        }

        try
        {
            return OpenBsdBCrypt.CheckPassword(hash, Encoding.UTF8.GetChars(password));
        }
        catch (Exception e) when (e is ArgumentException or Org.BouncyCastle.Crypto.CryptoException)
        {
            return false; // a malformed hash matches no password
        }
    }

    /// <summary>Apache's variant of MD5-crypt, which htpasswd and most examples for Traefik use.</summary>
    private static string Apr1(string saltText, byte[] password)
    {
        byte[] salt = Encoding.UTF8.GetBytes(saltText), mixed = MD5.HashData([.. password, .. salt, .. password]);
        List<byte> first = [.. password, .. "$apr1$"u8, .. salt, .. password.Select((_, i) => mixed[i % mixed.Length])];
        for (int bits = password.Length; bits > 0; bits >>= 1) first.Add((bits & 1) == 1 ? (byte)0 : password[0]);
        byte[] sum = MD5.HashData([.. first]);
        for (int round = 0; round < 1000; round++)
        {
            (byte[] head, byte[] tail) = round % 2 == 1 ? (password, sum) : (sum, password);
            sum = MD5.HashData([.. head, .. round % 3 == 0 ? [] : salt, .. round % 7 == 0 ? [] : password, .. tail]);
        }

        StringBuilder text = new($"$apr1${saltText}$");
        for (int i = 0; i < 5; i++) Append((sum[i] << 16) | (sum[i + 6] << 8) | sum[i == 4 ? 5 : i + 12], 4);
        Append(sum[11], 2);
        return text.ToString();

        void Append(int bits, int digits)
        {
            for (; digits > 0; digits--, bits >>= 6) text.Append(Alphabet[bits & 63]);
        }
    }
}
