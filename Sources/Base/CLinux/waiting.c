#define _GNU_SOURCE
#include "CLinux.h"
#include "simulation.h"

#include <errno.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/signalfd.h>
#include <time.h>
#include <unistd.h>

_Static_assert(CLINUX_READABLE == EPOLLIN && CLINUX_WRITABLE == EPOLLOUT, "the flags are epoll's");
_Static_assert(CLINUX_ERROR == EPOLLERR && CLINUX_HANGUP == EPOLLHUP, "the flags are epoll's");

int clinux_epoll_create(void) {
    SIMULATED(POLL_CREATE, 0, 0, 0, 0);
    return epoll_create1(EPOLL_CLOEXEC);
}

static int control(int epoll, int operation, int descriptor, uint32_t interest, uint64_t data) {
    struct epoll_event event = {.events = interest, .data = {.u64 = data}};
    return epoll_ctl(epoll, operation, descriptor, &event);
}

int clinux_epoll_add(int epoll, int descriptor, uint32_t interest, uint64_t data) {
    SIMULATED(POLL_ADD, epoll, descriptor, interest, data);
    return control(epoll, EPOLL_CTL_ADD, descriptor, interest, data);
}

int clinux_epoll_modify(int epoll, int descriptor, uint32_t interest, uint64_t data) {
    SIMULATED(POLL_MODIFY, epoll, descriptor, interest, data);
    return control(epoll, EPOLL_CTL_MOD, descriptor, interest, data);
}

int clinux_epoll_remove(int epoll, int descriptor) {
    SIMULATED(POLL_REMOVE, epoll, descriptor, 0, 0);
    return control(epoll, EPOLL_CTL_DEL, descriptor, 0, 0);
}

size_t clinux_epoll_event_size(void) { return sizeof(struct epoll_event); }

int clinux_epoll_wait(int epoll, void *events, int events_max, int milliseconds) {
    SIMULATED(POLL_WAIT, epoll, events, events_max, milliseconds);
    return epoll_wait(epoll, events, events_max, milliseconds);
}

void clinux_epoll_set_event(void *events, int position, uint32_t flags, uint64_t data) {
    ((struct epoll_event *)events)[position] = (struct epoll_event){.events = flags, .data = {.u64 = data}};
}

uint32_t clinux_epoll_event_flags(const void *events, int position) {
    return ((const struct epoll_event *)events)[position].events;
}

uint64_t clinux_epoll_event_data(const void *events, int position) {
    return ((const struct epoll_event *)events)[position].data.u64;
}

int clinux_eventfd(int non_blocking) {
    SIMULATED(COUNTER_CREATE, non_blocking, 0, 0, 0);
    return eventfd(0, EFD_CLOEXEC | (non_blocking ? EFD_NONBLOCK : 0));
}

void clinux_eventfd_ring(int descriptor) {
    if (clinux_is_simulated()) {
        clinux_simulate(CLINUX_CALL_COUNTER_RING, descriptor, 0, 0, 0);
        return;
    }
    // The write fails only if the counter is full (2^64 - 2 pending calls). The waiting thread wakes up then as well.
    while (eventfd_write(descriptor, 1) < 0 && errno == EINTR) {}
}

int clinux_eventfd_take(int descriptor) {
    SIMULATED(COUNTER_TAKE, descriptor, 0, 0, 0);
    eventfd_t count;
    int result = eventfd_read(descriptor, &count);
    while (result < 0 && errno == EINTR) result = eventfd_read(descriptor, &count);
    return result == 0;
}

int clinux_signalfd(const int *signals, int count) {
    SIMULATED(SIGNALS_CREATE, 0, 0, 0, 0);
    sigset_t set;
    sigemptyset(&set);
    for (int i = 0; i < count; i++)
        if (sigaddset(&set, signals[i]) != 0) return -1;
    int failure = pthread_sigmask(SIG_BLOCK, &set, NULL);
    if (failure != 0) {
        errno = failure;
        return -1;
    }
    return signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

int clinux_signalfd_next(int descriptor, int *is_from_kernel) {
    SIMULATED(SIGNALS_NEXT, descriptor, 0, 0, 0);
    struct signalfd_siginfo info;
    ssize_t count = read(descriptor, &info, sizeof info);
    if (count == (ssize_t)sizeof info) {
        *is_from_kernel = info.ssi_code == SI_KERNEL;
        return (int)info.ssi_signo;
    }
    return count < 0 && errno != EAGAIN ? -1 : 0;
}

int clinux_ignore_broken_pipe(void) { return signal(SIGPIPE, SIG_IGN) == SIG_ERR ? -1 : 0; }

int clinux_ignores_hangup(void) {
    struct sigaction action;
    return sigaction(SIGHUP, NULL, &action) == 0 && action.sa_handler == SIG_IGN;
}

int clinux_raise(int number) { return raise(number); }

static const clockid_t clocks[] = {CLOCK_MONOTONIC, CLOCK_BOOTTIME, CLOCK_REALTIME};

static uint64_t nanoseconds(struct timespec time) {
    return (uint64_t)time.tv_sec * 1000000000u + (uint64_t)time.tv_nsec;
}

uint64_t clinux_clock_nanoseconds(int clock) {
    SIMULATED(CLOCK, clock, 0, 0, 0);
    struct timespec time = {0};
    clock_gettime(clocks[clock], &time);
    return nanoseconds(time);
}

uint64_t clinux_clock_step_nanoseconds(int clock) {
    SIMULATED(CLOCK_STEP, 0, 0, 0, 0);
    struct timespec step = {0};
    clock_getres(clocks[clock], &step);
    return nanoseconds(step);
}

int clinux_sleep(int64_t seconds, int64_t nanoseconds) {
    SIMULATED(SLEEP, seconds, nanoseconds, 0, 0);
    struct timespec left = {.tv_sec = seconds, .tv_nsec = nanoseconds};
    while (nanosleep(&left, &left) < 0 && errno == EINTR) {}
    return 0;
}

int64_t clinux_random(void *bytes, size_t count) {
    SIMULATED(RANDOM, bytes, count, 0, 0);
    return getrandom(bytes, count, 0);
}
