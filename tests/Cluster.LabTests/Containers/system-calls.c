// Makes harmless system calls, and prints for each whether it is "ok" or the name of its error.
#define _GNU_SOURCE
#include <errno.h>
#include <linux/net.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

// Older C libraries have no names for these. The numbers are the same on all architectures.
enum { LSM_LIST_MODULES = 461, OPEN_TREE_ATTR = 467 };

static void report(const char *name, long result) {
    printf("%s %s\n", name, result < 0 ? strerrorname_np(errno) : "ok");
    fflush(stdout);
}

#ifdef __x86_64__
enum { I386_SOCKETCALL = 102, I386_SOCKET = 359 };

static long call_i386(long number, long first, long second) {
    int result;
    __asm__ volatile("int $0x80" : "=a"(result) : "a"(number), "b"(first), "c"(second), "d"(0)
                     : "r8", "r9", "r10", "r11", "memory");
    errno = -result;
    return result;
}

static void exit_quietly(int number) {
    (void)number;
    _exit(0);
}

static void report_i386(void) {
    // In a static program these have 32-bit addresses.
    static int crypto[] = {AF_ALG, SOCK_SEQPACKET, 0};
    static int no_socket[] = {-1, 0};

    // A kernel without the 32-bit ABI raises this signal.
    signal(SIGSEGV, exit_quietly);
    report("i386-inet", call_i386(I386_SOCKET, AF_INET, SOCK_STREAM));
    report("i386-alg", call_i386(I386_SOCKET, AF_ALG, SOCK_SEQPACKET));
    report("i386-socketcall-alg", call_i386(I386_SOCKETCALL, SYS_SOCKET, (long)crypto));
    report("i386-socketcall-listen", call_i386(I386_SOCKETCALL, SYS_LISTEN, (long)no_socket));
}
#endif

int main(void) {
    // The kernel ignores this bit of an int argument, but a filter sees it.
    const long upper_bit = 1L << 32;

    report("inet", socket(AF_INET, SOCK_STREAM, 0));
    report("alg", socket(AF_ALG, SOCK_SEQPACKET, 0));
    report("alg-upper-bit", syscall(SYS_socket, upper_bit | AF_ALG, SOCK_SEQPACKET, 0));

    // The type is invalid, so even without a filter no such socket is created.
    report("vsock", socket(AF_VSOCK, -1, 0));
    report("vsock-upper-bit", syscall(SYS_socket, upper_bit | AF_VSOCK, -1, 0));
    report("migrate_pages", syscall(SYS_migrate_pages, 0, 0, NULL, NULL));
    report("lsm_list_modules", syscall(LSM_LIST_MODULES, NULL, NULL, 0));
    report("open_tree_attr", syscall(OPEN_TREE_ATTR, -1, "", 0, NULL, 0));
#ifdef __x86_64__
    report_i386();
#endif
    return 0;
}
