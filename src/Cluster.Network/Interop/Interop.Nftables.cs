using System.Runtime.InteropServices;

namespace Cluster.Network;

/// <summary>Bindings for the library behind the <c>nft</c> program.</summary>
internal static partial class Interop
{
    public const uint NftablesJson = 1 << 4;

    private const string Library = "libnftables.so.1";

    /// <summary>Runs nftables commands in the calling thread's network namespace.</summary>
    /// <param name="text">Commands and rules, as nft reads them from a file.</param>
    /// <param name="outputFlags">The output format flags.</param>
    /// <param name="isDryRun">Whether the kernel only checks the changes.</param>
    public static (bool IsDone, string Output, string Errors) RunNftables(string text, uint outputFlags, bool isDryRun = false)
    {
        nint context = nft_ctx_new(0);
        if (context == 0) throw new OutOfMemoryException("no memory for nftables");
        try
        {
            nft_ctx_output_set_flags(context, outputFlags);
            nft_ctx_set_dry_run(context, isDryRun);
            if (nft_ctx_buffer_output(context) != 0 || nft_ctx_buffer_error(context) != 0) throw new OutOfMemoryException("no memory for nftables");
            bool isDone = nft_run_cmd_from_buffer(context, text) == 0;
            return (isDone, ReadText(nft_ctx_get_output_buffer(context)), ReadText(nft_ctx_get_error_buffer(context)));
        }
        finally
        {
            nft_ctx_free(context);
        }
    }

    private static string ReadText(nint text) => Marshal.PtrToStringUTF8(text) ?? "";

    [LibraryImport(Library)]
    private static partial nint nft_ctx_new(uint flags);

    [LibraryImport(Library)]
    private static partial void nft_ctx_free(nint context);

    [LibraryImport(Library)]
    private static partial void nft_ctx_set_dry_run(nint context, [MarshalAs(UnmanagedType.U1)] bool isDryRun);

    [LibraryImport(Library)]
    private static partial void nft_ctx_output_set_flags(nint context, uint flags);

    [LibraryImport(Library)]
    private static partial int nft_ctx_buffer_output(nint context);

    [LibraryImport(Library)]
    private static partial int nft_ctx_buffer_error(nint context);

    [LibraryImport(Library)]
    private static partial nint nft_ctx_get_output_buffer(nint context);

    [LibraryImport(Library)]
    private static partial nint nft_ctx_get_error_buffer(nint context);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int nft_run_cmd_from_buffer(nint context, string text);
}
