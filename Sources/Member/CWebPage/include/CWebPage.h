#ifndef CWEBPAGE_H
#define CWEBPAGE_H

// The files of the web page. C embeds them at once; as array literals of Swift they take seconds to compile.

#include <stddef.h>

typedef struct {
    const char *_Nonnull name;
    const unsigned char *_Nonnull bytes;
    size_t count;
} cwebpage_file;

// Returns NULL after the last file.
const cwebpage_file *_Nullable cwebpage_file_at(size_t index);

#endif
