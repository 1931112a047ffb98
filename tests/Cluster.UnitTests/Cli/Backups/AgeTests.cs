using System.Text;
using Cluster.Age;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups;

/// <summary>age's format: files that Debian's age 1.1.1 has written, and what must not open.</summary>
public sealed class AgeTests
{
    /// <summary>For the keys above.</summary>
    private const string ForTwo =
        "YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBjSDl4ZmNZdXJBSjYvV09qMnBZQldMb0pYZWsvbEpDUVFkY0kyRk02QVJJClJWOWIzcnpQcloyNHlLbnY1R01EMDRo" +
        "Kyt5RWIwZyt2SWZmRWpSSVpyRncKLT4gWDI1NTE5IFlxMUUyUlllc05XcnpsSHdRV2hQOWlVb3FKZDgvM1dOVTZlNlloZFpyejgKa2lMOEwzSWU0NDNDVkswaTZPckNLOUpp" +
        "L3M2bE1WL0xjNUxxeUVLNm1LRQotLS0gNHZiOWtsTkxSQ25RbGN6dmloeE9tMVNkK1NBOGRCWmtKZkRKeS9YQ25lNApGfneLVU4qRzscf7TEPKFP75pIrYvKPHlLdsxDKRbP" +
        "2mL3f9aM5Hmq0tU=";

    /// <summary>With the passphrase "correct horse".</summary>
    private const string WithPassphrase =
        "YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IHNjcnlwdCB0TDFFQmxSSThLR3gwekVqck9nWDRBIDE4CkVvaEM3TXhCT05yTUdMbUtYOFNXRzVIK01WRXRTT0RVMkNzenM0VWZI" +
        "bkUKLS0tIHFpUEZWMkM2akNNSndxZGtxb0VZWHgyNENtU0VzYmU5eThiYnN3MlE4cncKUEKi+OXBLSuB9rFU2NHT21v+lToT2fLTj5eXZ0r4+PQKBRe2yvjEnqBe";

    private static IAgeIdentity Key => X25519Identity.Parse(AgeKeys.Identity)!;

    [Theory]
    [InlineData(AgeKeys.Identity)]
    [InlineData(AgeKeys.OtherIdentity)]
    public void Opens_what_age_has_written_for_recipients(string identity) =>
        Assert.Equal("to be kept", Encoding.UTF8.GetString(Open(Convert.FromBase64String(ForTwo), X25519Identity.Parse(identity)!)!));

    [Fact]
    public void Opens_what_age_has_written_with_a_passphrase() =>
        Assert.Equal("to be kept", Encoding.UTF8.GetString(Open(Convert.FromBase64String(WithPassphrase), new Passphrase("correct horse"))!));

    [Fact]
    public void Opens_nothing_for_others()
    {
        byte[] forKey = Write([1, 2, 3], X25519Recipient.Parse(AgeKeys.Recipient)!);
        byte[] withPassphrase = Write([1, 2, 3], new Passphrase("mine", workFactor: 1));
        Assert.Null(Open(forKey, X25519Identity.Parse(AgeKeys.OtherIdentity)!, new Passphrase("mine", workFactor: 1)));
        Assert.Null(Open(withPassphrase, Key, new Passphrase("yours")));
        Assert.Equal([1, 2, 3], Open(withPassphrase, new Passphrase("yours"), new Passphrase("mine"))!);
    }

    /// <summary>Around the borders of chunks.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(65_536)]
    [InlineData(65_537)]
    [InlineData(200_000)]
    public void Refuses_a_file_that_is_cut_off_wherever_it_is(int length)
    {
        byte[] content = new byte[length];
        new Random(length).NextBytes(content);
        byte[] file = Write(content, X25519Recipient.Parse(AgeKeys.Recipient)!);
        Assert.Equal(content, Open(file, Key)!);
        foreach (int cut in Enumerable.Range(0, 300).Append(65_536 + 16).Append(length).Where(cut => cut > 0 && cut <= file.Length))
            Assert.ThrowsAny<AgeException>(() => Open(file[..^cut], Key));
        Assert.ThrowsAny<AgeException>(() => Open([.. file, 0], Key));
    }

    [Fact]
    public void Refuses_a_file_with_one_changed_byte_wherever_it_is()
    {
        byte[] file = Write([1, 2, 3], X25519Recipient.Parse(AgeKeys.Recipient)!);
        for (int i = 0; i < file.Length; i++)
        {
            byte[] changed = [.. file];
            changed[i] ^= 1;
            try
            {
                Assert.Null(Open(changed, Key));
            }
            catch (AgeException)
            {
                // As good: it says that it is damaged.
            }
        }
    }

    [Fact]
    public void Writes_nothing_in_clear_and_no_end_by_itself()
    {
        byte[] content = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("everything that is secret ", 10_000)));
        using MemoryStream file = new();
        using (AgeWriter writer = new(file, [X25519Recipient.Parse(AgeKeys.Recipient)!])) writer.Write(content);
        Assert.True(file.Length > 100_000);
        Assert.Equal(-1, file.ToArray().AsSpan().IndexOf("secret"u8));
        Assert.ThrowsAny<AgeException>(() => Open(file.ToArray(), Key));
    }

    [Theory]
    [InlineData("age1nszdmzrum6ynqz88049d8dsk2lgtyhjracsvks0tcc00xwznvytsypz04p")]
    [InlineData("age1nszdmzrum6ynqz88049d8dsk2lgtyhjracsvks0tcc00xwznvytsypz04Q")]
    [InlineData("age1")]
    [InlineData("bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4")]
    [InlineData(AgeKeys.Identity)]
    public void Takes_no_mistyped_recipient(string text) => Assert.Null(X25519Recipient.Parse(text));

    private static byte[] Write(byte[] content, IAgeRecipient recipient)
    {
        using MemoryStream file = new();
        using AgeWriter writer = new(file, [recipient]);
        foreach (byte[] part in content.Chunk(10_007)) writer.Write(part);
        writer.Finish();
        return file.ToArray();
    }

    private static byte[]? Open(byte[] file, params IAgeIdentity[] identities)
    {
        using MemoryStream content = new(file), clear = new();
        if (AgeHeader.Read(content).Open(identities) is not { } fileKey) return null;
        using AgeReader reader = new(content, fileKey);
        reader.CopyTo(clear);
        return clear.ToArray();
    }
}
