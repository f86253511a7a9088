#ifndef CZLIB_H
#define CZLIB_H

// The part of the system's zlib that compressed requests need. It is loaded on first use: the build does not need it, and without it
// requests must be uncompressed.

#include <stddef.h>

// Returns NULL if the library is available, otherwise the reason. Call it before any other function here.
const char *czlib_load(void);

enum { CZLIB_DONE = 0, CZLIB_TOO_LARGE = 1, CZLIB_MALFORMED = 2, CZLIB_NO_MEMORY = 3 };

// Decompresses gzip (RFC 1952) or, with `is_gzip` 0, what HTTP calls deflate (RFC 1950). Stops when the result would have more than `most` bytes. A result is
// allocated, and must be freed with `czlib_free`; it is NULL when there is none or when it is empty.
int czlib_inflate(int is_gzip, const void *bytes, size_t count, size_t most, void **result, size_t *result_count);
void czlib_free(void *result);

#endif
