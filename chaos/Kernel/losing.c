#define _GNU_SOURCE
#include "CFaultInjection.h"
#include "journal.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SECTOR = 512 };

// One file of the directory, and the number of the first write that is not known to be durable.
struct kept {
    struct identity file;
    int descriptor;
    uint64_t through;
};

struct directory {
    struct kept *files;
    size_t count;
};

static int open_files(const char *path, struct directory *directory) {
    DIR *items = opendir(path);
    if (items == NULL) return 0;
    struct dirent *item;
    while ((item = readdir(items)) != NULL) {
        int descriptor = openat(dirfd(items), item->d_name, O_RDWR | O_NOFOLLOW | O_CLOEXEC);
        if (descriptor < 0) continue; // a directory
        struct kept file = {.descriptor = descriptor};
        int64_t length;
        struct kept *files = identify(descriptor, &file.file, &length)
                                 ? realloc(directory->files, (directory->count + 1) * sizeof file)
                                 : NULL;
        if (files == NULL) {
            close(descriptor);
            continue;
        }
        files[directory->count++] = file;
        directory->files = files;
    }
    closedir(items);
    return 1;
}

static struct kept *find(struct directory *directory, const struct record *record) {
    for (size_t i = 0; i < directory->count; i++)
        if (memcmp(&directory->files[i].file, &record->file, sizeof record->file) == 0) return &directory->files[i];
    return NULL; // deleted since
}

// Undoes a write except for its first bytes.
static int take_back(int file, const struct record *record, int64_t staying) {
    int64_t old = record->length - record->offset;
    if (old > record->count) old = record->count;
    if (old > staying) {
        size_t count = (size_t)(old - staying);
        char *zeros = record->saved == 0 ? calloc(count, 1) : NULL;
        const char *saved = zeros != NULL ? zeros : (const char *)(record + 1) + staying;
        ssize_t written = pwrite(file, saved, count, record->offset + staying);
        free(zeros);
        if (written != (ssize_t)count) return 0;
    }
    if (record->offset + record->count <= record->length) return 1;
    int64_t end = staying > 0 ? record->offset + staying : 0;
    return ftruncate(file, end > record->length ? end : record->length) == 0;
}

// Returns how many writes were lost; -1 with errno set.
static int64_t lose(const char *journal, size_t size, struct directory *directory, int kept) {
    const struct record *record;
    for (size_t place = 0; (record = next_record(journal, size, &place)) != NULL;) {
        struct kept *file = find(directory, record);
        if (file != NULL && record->kind == RECORD_FLUSH && record->sequence > file->through)
            file->through = record->sequence;
    }
    // Records vary in length, so their offsets are collected to iterate backwards.
    const struct record **lost = malloc((size / sizeof *record + 1) * sizeof *lost);
    if (lost == NULL) return -1;
    int64_t count = 0, bytes = 0;
    for (size_t place = 0; (record = next_record(journal, size, &place)) != NULL;) {
        const struct kept *file = find(directory, record);
        if (file == NULL || record->kind != RECORD_WRITE || record->sequence < file->through) continue;
        lost[count++] = record;
        bytes += record->count;
    }
    int64_t staying = bytes * kept / 1000 / SECTOR * SECTOR, result = 0;
    while (count > 0 && bytes > staying && result >= 0) {
        record = lost[--count];
        bytes -= record->count;
        const struct kept *file = find(directory, record);
        if (file->through > 0) result++;
        if (!take_back(file->descriptor, record, staying > bytes ? staying - bytes : 0)) result = -1;
    }
    free(lost);
    return result;
}

int64_t faulty_kernel_lose(const char *path, const char *directory, int kept) {
    char name[PATH_MAX];
    if (!journal_path(path, name, sizeof name)) return -1;
    int file = open(name, O_RDWR | O_CLOEXEC);
    if (file < 0) return -1;
    struct directory found = {0};
    size_t size;
    const char *journal = map_journal(file, &size);
    int64_t count = errno != 0 || !open_files(directory, &found) ? -1 : lose(journal, size, &found, kept);
    // The current contents now count as durable.
    if (count >= 0 && ftruncate(file, 0) != 0) count = -1;
    int failure = errno;
    if (journal != NULL) munmap((void *)journal, size);
    for (size_t i = 0; i < found.count; i++) close(found.files[i].descriptor);
    free(found.files);
    close(file);
    errno = failure;
    return count;
}
