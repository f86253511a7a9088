#define _GNU_SOURCE
#include "CFaultInjection.h"
#include "journal.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

void *faulty_kernel_orders(const char *path) {
    int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (file < 0) return NULL;
    void *orders = MAP_FAILED;
    if (ftruncate(file, sizeof(struct orders)) == 0)
        orders = mmap(NULL, sizeof(struct orders), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    close(file);
    return orders == MAP_FAILED ? NULL : orders;
}

void faulty_kernel_release(void *orders) { munmap(orders, sizeof(struct orders)); }

void faulty_kernel_set_wall_clock(void *orders, int64_t offset) { ((struct orders *)orders)->wall_offset = offset; }

void faulty_kernel_set_drift(void *orders, int64_t millionths) { ((struct orders *)orders)->drift = millionths; }

void faulty_kernel_set_disk(void *orders, int disk) { ((struct orders *)orders)->disk = disk; }

uint64_t faulty_kernel_lies(void *orders, int kind) { return ((struct orders *)orders)->lies[kind]; }

int identify(int descriptor, struct identity *file, int64_t *length) {
    struct statx status;
    if (statx(descriptor, "", AT_EMPTY_PATH, STATX_INO | STATX_SIZE | STATX_BTIME, &status) != 0) return 0;
    file->inode = status.stx_ino;
    file->born = (uint64_t)status.stx_btime.tv_sec * 1000000000u + status.stx_btime.tv_nsec;
    *length = (int64_t)status.stx_size;
    return S_ISREG(status.stx_mode);
}

const struct record *next_record(const char *journal, size_t size, size_t *place) {
    if (size - *place < sizeof(struct record)) return NULL;
    const struct record *record = (const struct record *)(journal + *place);
    size_t count = padded(record->saved);
    if (size - *place - sizeof *record < count) return NULL;
    *place += sizeof *record + count;
    return record;
}

const char *map_journal(int file, size_t *size) {
    struct stat status;
    *size = fstat(file, &status) == 0 ? (size_t)status.st_size : 0;
    errno = 0;
    void *journal = *size == 0 ? NULL : mmap(NULL, *size, PROT_READ, MAP_PRIVATE, file, 0);
    if (journal != MAP_FAILED && journal != NULL) return journal;
    *size = 0;
    return NULL;
}

int journal_path(const char *orders, char *path, size_t size) {
    int count = snprintf(path, size, "%s.journal", orders);
    return count > 0 && (size_t)count < size;
}
