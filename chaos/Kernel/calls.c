#define _GNU_SOURCE
#include "CFaultInjection.h"
#include "journal.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

// Functions that interpose those of the C library.

static struct orders none;
static struct orders *orders = &none;
static int journal = -1;

__attribute__((constructor)) static void begin(void) {
    const char *path = getenv(FAULTY_KERNEL_VARIABLE);
    if (path == NULL) return;
    char name[PATH_MAX];
    struct orders *found = faulty_kernel_orders(path);
    if (found != NULL && journal_path(path, name, sizeof name))
        journal = open(name, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    if (journal < 0) {
        perror(FAULTY_KERNEL_VARIABLE);
        _exit(2);
    }
    // The last record of a process that was killed may be incomplete.
    size_t size, end = 0;
    const char *records = map_journal(journal, &size);
    while (next_record(records, size, &end) != NULL) {}
    if (end < size) syscall(SYS_ftruncate, journal, end);
    if (records != NULL) munmap((void *)records, size);
    orders = found;
}

// MARK: Clocks

typedef int (*clock_reader)(clockid_t, struct timespec *);

int clock_gettime(clockid_t clock, struct timespec *time) {
    // The C library's function reads the clock without entering the kernel.
    static _Atomic(clock_reader) known;
    clock_reader read = known;
    if (read == NULL) known = read = (clock_reader)dlsym(RTLD_NEXT, "clock_gettime");
    int result = read(clock, time);
    if (result != 0 || orders == &none) return result;
    int64_t now = (int64_t)time->tv_sec * 1000000000 + time->tv_nsec;
    if (clock == CLOCK_REALTIME && orders->wall_offset != 0) {
        now += orders->wall_offset;
        orders->lies[FAULTY_TIME_OF_DAY]++;
    }
    if (clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME) now += now / 1000000 * orders->drift;
    if (now < 0) now = 0;
    time->tv_sec = now / 1000000000;
    time->tv_nsec = now % 1000000000;
    return 0;
}

// MARK: The journal

static int is_zero(const char *bytes, size_t count) {
    for (size_t i = 0; i < count; i++)
        if (bytes[i] != 0) return 0;
    return 1;
}

// A record that cannot be written would make later losses wrong.
static void append(struct record *record, char *saved) {
    struct iovec parts[] = {{record, sizeof *record}, {saved, padded(record->saved)}};
    if (writev(journal, parts, 2) == (ssize_t)(sizeof *record + parts[1].iov_len)) return;
    perror("journal of the faulty kernel");
    _exit(2);
}

static void note_write(int file, size_t count, int64_t offset) {
    struct record record = {.kind = RECORD_WRITE, .offset = offset, .count = (int64_t)count};
    if (!identify(file, &record.file, &record.length)) return;
    int64_t old = record.length - offset;
    if (old > (int64_t)count) old = (int64_t)count;
    char *saved = old > 0 ? calloc(padded((size_t)old), 1) : NULL;
    if (saved != NULL && pread(file, saved, (size_t)old, offset) == old && !is_zero(saved, (size_t)old))
        record.saved = (uint64_t)old;
    record.sequence = atomic_fetch_add(&orders->sequence, 1);
    append(&record, saved);
    free(saved);
}

static void note_flush(int file, uint64_t through) {
    struct record record = {.kind = RECORD_FLUSH, .sequence = through};
    if (identify(file, &record.file, &record.length)) append(&record, NULL);
}

// MARK: Disks

static int refuse(int failure) {
    orders->lies[FAULTY_DISK]++;
    errno = failure;
    return -1;
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) {
    if (orders->disk == FAULTY_DISK_FULL) return refuse(ENOSPC);
    if (journal >= 0) note_write(file, count, offset);
    return syscall(SYS_pwrite64, file, bytes, count, offset);
}

int fallocate(int file, int mode, off_t offset, off_t length) {
    if (orders->disk == FAULTY_DISK_FULL) return refuse(ENOSPC);
    return (int)syscall(SYS_fallocate, file, mode, offset, length);
}

static int is_large(int file) {
    struct identity identity;
    int64_t length;
    return identify(file, &identity, &length) && length >= FAULTY_LARGE_FILE;
}

static int make_durable(int file, long call) {
    if (orders->disk == FAULTY_DISK_FAILS) return refuse(EIO);
    if (orders->disk == FAULTY_DISK_FORGETS && is_large(file)) return 0;
    while (orders->disk == FAULTY_DISK_STALLS) usleep(1000);
    uint64_t through = orders->sequence;
    int result = (int)syscall(call, file);
    if (result == 0 && journal >= 0) note_flush(file, through);
    return result;
}

int fdatasync(int file) { return make_durable(file, SYS_fdatasync); }

int fsync(int file) { return make_durable(file, SYS_fsync); }

int ftruncate(int file, off_t length) {
    uint64_t through = orders->sequence;
    int result = (int)syscall(SYS_ftruncate, file, length);
    // The old contents can no longer be restored.
    if (result == 0 && journal >= 0) note_flush(file, through);
    return result;
}
