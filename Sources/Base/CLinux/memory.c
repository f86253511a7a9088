#define _GNU_SOURCE
#include <fcntl.h>
#include <malloc.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "CLinux.h"
#include "simulation.h"

int64_t clinux_memory_bytes(void) {
    SIMULATED(MEMORY_BYTES, 0, 0, 0, 0);
    int64_t bytes = (int64_t)sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE);
    struct rlimit limit;
    if (getrlimit(RLIMIT_DATA, &limit) == 0 && limit.rlim_cur < (rlim_t)bytes) return (int64_t)limit.rlim_cur;
    return bytes;
}

// It stays open, so that it can be read when clients have taken all descriptors.
static int statm = -1;

static void open_statm(void) { statm = open("/proc/self/statm", O_RDONLY | O_CLOEXEC); }

int64_t clinux_resident_bytes(void) {
    SIMULATED(RESIDENT_BYTES, 0, 0, 0, 0);
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, open_statm);
    char text[128];
    ssize_t count = pread(statm, text, sizeof text - 1, 0);
    if (count <= 0) return 0;
    text[count] = 0;
    // proc(5): the size, then the resident pages.
    char *second;
    strtoll(text, &second, 10);
    return strtoll(second, NULL, 10) * sysconf(_SC_PAGESIZE);
}

void clinux_trim_memory(void) {
#ifdef __GLIBC__
    if (!clinux_is_simulated()) malloc_trim(0);
#endif
}
