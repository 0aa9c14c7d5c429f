// Library for LD_PRELOAD that lets a test inject faults into one process. Its settings are environment variables:
//   FAULT_DELAY_FILE   each sync first waits for the milliseconds in this file, which may change meanwhile
//   FAULT_ERROR_FILE   if this file exists, the next fdatasync deletes it and fails with EIO
//   FAULT_SOURCE       source address of outgoing connections, by which a proxy knows the process
//   FAULT_DESCRIPTORS  limit of open files
//   FAULT_DNS_FILE     names below .ashlar.test resolve to FAULT_DNS_ADDRESS, and fail while this file exists
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int delay_file;
static const char *error_file;
static struct in_addr source;

__attribute__((constructor)) static void begin(void) {
    rlim_t descriptors = atol(getenv("FAULT_DESCRIPTORS"));
    delay_file = open(getenv("FAULT_DELAY_FILE"), O_RDONLY | O_CLOEXEC);
    error_file = getenv("FAULT_ERROR_FILE");
    if (delay_file < 0 || !inet_aton(getenv("FAULT_SOURCE"), &source)
        || setrlimit(RLIMIT_NOFILE, &(struct rlimit){descriptors, descriptors}) != 0) {
        abort();
    }
}

static long now_ms(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void delay(void) {
    for (long start_ms = now_ms();; usleep(10000)) {
        char text[16] = {0};
        if (pread(delay_file, text, sizeof text - 1, 0) <= 0 || now_ms() - start_ms >= atol(text)) {
            return;
        }
    }
}

int fsync(int file) {
    delay();
    return syscall(SYS_fsync, file);
}

int fdatasync(int file) {
    delay();
    if (unlink(error_file) == 0) {
        errno = EIO;
        return -1;
    }
    return syscall(SYS_fdatasync, file);
}

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
    if (name && strstr(name, ".ashlar.test")) {
        if (access(getenv("FAULT_DNS_FILE"), F_OK) == 0) {
            return EAI_AGAIN;
        }
        name = getenv("FAULT_DNS_ADDRESS");
    }
    __typeof__(getaddrinfo) *resolve = dlsym(RTLD_NEXT, "getaddrinfo");
    return resolve(name, service, hints, found);
}

int connect(int socket, const struct sockaddr *to, socklen_t length) {
    if (to->sa_family == AF_INET) {
        struct sockaddr_in from = {.sin_family = AF_INET, .sin_addr = source};
        bind(socket, (struct sockaddr *) &from, sizeof from);
    } else if (to->sa_family == AF_INET6) {
        // Java connects to IPv4 addresses in their mapped form, ::ffff:a.b.c.d.
        struct sockaddr_in6 from = {.sin6_family = AF_INET6};
        from.sin6_addr.s6_addr32[2] = htonl(0xffff);
        from.sin6_addr.s6_addr32[3] = source.s_addr;
        bind(socket, (struct sockaddr *) &from, sizeof from);
    }
    return syscall(SYS_connect, socket, to, length);
}
