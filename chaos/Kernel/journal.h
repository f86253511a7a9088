#ifndef FAULTY_KERNEL_JOURNAL_H
#define FAULTY_KERNEL_JOURNAL_H

#include <stdatomic.h>
#include <stdint.h>

#include "CFaultInjection.h"

// State shared between the process and its parent.
struct orders {
    _Atomic int64_t wall_offset;
    _Atomic int64_t drift;
    _Atomic int disk;
    _Atomic uint64_t lies[FAULTY_KINDS];
    // Counts records of the journal.
    _Atomic uint64_t sequence;
};

// Inode numbers are reused after a file is deleted; together with the creation time they are unique.
struct identity {
    uint64_t inode;
    uint64_t born;
};

enum { RECORD_WRITE, RECORD_FLUSH };

// One write, before it is made, or one flush, after it succeeded. Old contents follow a write, unless they are zeros.
struct record {
    struct identity file;
    uint64_t kind;
    // For a write, its number; for a flush, the number of the first write that it may have missed.
    uint64_t sequence;
    int64_t offset;
    int64_t count;
    // Length of the file before the write.
    int64_t length;
    // Bytes that follow, without the padding to the next multiple of eight.
    uint64_t saved;
};

static inline size_t padded(size_t count) { return (count + 7) / 8 * 8; }

// Returns the record at a journal offset and advances the offset; NULL if no complete record is left.
const struct record *next_record(const char *journal, size_t size, size_t *place);

// Maps a journal that is not empty; NULL with errno set, or 0 for an empty one.
const char *map_journal(int file, size_t *size);

// Nonzero if the file exists; also reports its length.
int identify(int descriptor, struct identity *file, int64_t *length);

// The path of the journal beside the control file.
int journal_path(const char *orders, char *path, size_t size);

#endif
