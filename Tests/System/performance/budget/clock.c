// Preloaded into a member, this stops its clocks once the first byte of the file BUDGET_CLOCK is not zero.
// A member limits each turn by time, so the size of its batches would otherwise depend on the machine and on callgrind.

#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const volatile char *is_stopped;
static struct timespec last[CLOCK_BOOTTIME + 1];

__attribute__((constructor)) static void map_switch(void) {
    const char *path = getenv("BUDGET_CLOCK");
    void *byte = path ? mmap(NULL, 1, PROT_READ, MAP_SHARED, open(path, O_RDONLY | O_CLOEXEC), 0) : MAP_FAILED;
    if (byte == MAP_FAILED) abort();
    is_stopped = byte;
}

// valgrind runs one thread at a time.
int clock_gettime(clockid_t clock, struct timespec *time) {
    if (clock < 0 || clock > CLOCK_BOOTTIME || !is_stopped) return (int)syscall(SYS_clock_gettime, clock, time);
    if (!*is_stopped || last[clock].tv_sec == 0) syscall(SYS_clock_gettime, clock, &last[clock]);
    *time = last[clock];
    return 0;
}

// No timer expires while the clocks stand. A loop would wake for its next timer again and again, and the number of
// these empty turns would depend on how near that timer is and on how long the measurement takes.
int epoll_wait(int descriptor, struct epoll_event *events, int count, int milliseconds) {
    return epoll_pwait(descriptor, events, count, is_stopped && *is_stopped && milliseconds > 0 ? -1 : milliseconds, NULL);
}
