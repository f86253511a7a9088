#include "CZlib.h"

#include <dlfcn.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>

// MARK: The library

// As in zlib 1's header, which is not needed here: the structure and the functions keep their types for as long as the library keeps its major version.
typedef struct {
    const unsigned char *next_in;
    unsigned avail_in;
    unsigned long total_in;
    unsigned char *next_out;
    unsigned avail_out;
    unsigned long total_out;
    const char *message;
    void *state;
    void *(*allocate)(void *, unsigned, unsigned);
    void (*release)(void *, void *);
    void *opaque;
    int data_type;
    unsigned long checksum;
    unsigned long reserved;
} stream;

#define FUNCTIONS(F)                                           \
    F(int, inflateInit2_, (stream *, int, const char *, int))  \
    F(int, inflate, (stream *, int))                           \
    F(int, inflateReset, (stream *))                           \
    F(int, inflateEnd, (stream *))

#define DECLARE(result, name, arguments) static result(*name) arguments;
FUNCTIONS(DECLARE)

static const char *missing = NULL;

static void load(void) {
    void *library = dlopen("libz.so.1", RTLD_NOW | RTLD_LOCAL);
    if (!library) {
        missing = "libz.so.1 is not there: install zlib";
        return;
    }
#define FIND(result, name, arguments) \
    if (!(*(void **)&name = dlsym(library, #name))) missing = "libz.so.1 lacks " #name;
    FUNCTIONS(FIND)
}

const char *czlib_load(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    return missing;
}

// MARK: Inflating

enum { OK = 0, STREAM_END = 1, MEMORY_ERROR = -4, NO_FLUSH = 0, WINDOW_BITS = 15, GZIP = 16 };

// Whether the buffer has room for at least a byte more. It doubles, up to one byte above the limit: a result that needs that byte is too large.
static int grow(unsigned char **buffer, size_t *capacity, size_t used, size_t most) {
    if (used < *capacity) return 1;
    size_t wanted = *capacity ? *capacity * 2 : 4096;
    if (wanted > most + 1) wanted = most + 1;
    unsigned char *larger = realloc(*buffer, wanted);
    if (!larger) return 0;
    *buffer = larger;
    *capacity = wanted;
    return 1;
}

static int inflate_all(stream *zlib, int is_gzip, size_t most, unsigned char **buffer, size_t *used) {
    size_t capacity = 0;
    for (;;) {
        if (!grow(buffer, &capacity, *used, most)) return CZLIB_NO_MEMORY;
        size_t room = capacity - *used;
        zlib->next_out = *buffer + *used;
        zlib->avail_out = room > UINT32_MAX ? UINT32_MAX : (unsigned)room;
        unsigned offered = zlib->avail_out;
        int status = inflate(zlib, NO_FLUSH);
        *used += offered - zlib->avail_out;
        if (*used > most) return CZLIB_TOO_LARGE;
        if (status == STREAM_END) {
            if (zlib->avail_in == 0) return CZLIB_DONE;
            // RFC 1952 §2.2: a file may have several members.
            if (!is_gzip || inflateReset(zlib) != OK) return CZLIB_MALFORMED;
        } else if (status == MEMORY_ERROR) {
            return CZLIB_NO_MEMORY;
        } else if (status != OK || (zlib->avail_in == 0 && zlib->avail_out > 0)) {
            // It is damaged, or ends too early.
            return CZLIB_MALFORMED;
        }
    }
}

int czlib_inflate(int is_gzip, const void *bytes, size_t count, size_t most, void **result, size_t *result_count) {
    *result = NULL;
    *result_count = 0;
    if (count > UINT32_MAX) return CZLIB_TOO_LARGE;
    stream zlib = {.next_in = bytes, .avail_in = (unsigned)count};
    if (inflateInit2_(&zlib, WINDOW_BITS + (is_gzip ? GZIP : 0), "1", (int)sizeof zlib) != OK) return CZLIB_NO_MEMORY;
    unsigned char *buffer = NULL;
    size_t used = 0;
    int outcome = inflate_all(&zlib, is_gzip, most, &buffer, &used);
    inflateEnd(&zlib);
    if (outcome != CZLIB_DONE || used == 0) {
        free(buffer);
        return outcome;
    }
    *result = buffer;
    *result_count = used;
    return CZLIB_DONE;
}

void czlib_free(void *result) { free(result); }
