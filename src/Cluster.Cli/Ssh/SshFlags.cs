using Cluster.Client.Ssh;

namespace Cluster.Cli.Ssh;

/// <summary>The flags of commands that work on hosts through SSH.</summary>
internal static class SshFlags
{
    /// <summary>Returns an optional argument for any number of addresses.</summary>
    public static Argument<string[]> CreateAddresses(string description) =>
        new("ADDRESS") { Description = $"{description}; each as {SshAddress.Form}", Arity = ArgumentArity.ZeroOrMore };

    public static Option<string[]> CreatePackages() =>
        new("--package")
        {
            Description =
                "Debian package to install, or a directory, whose newest packages are used; can be repeated for "
                + "other architectures (default: the current directory, then ./out)",
            Arity = ArgumentArity.OneOrMore,
        };

    public static Option<string> CreateSudoPassword() =>
        new(SudoPassword.FlagName)
        {
            Description = "File with the password for sudo on the hosts, or - for standard input (default: prompt)",
        };
}
