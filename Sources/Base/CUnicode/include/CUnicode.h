#ifndef CUNICODE_H
#define CUNICODE_H

// The Unicode tables by which names are compared. generate.py writes tables.inc.

#include <stdint.h>

enum {
    CUNICODE_UNASSIGNED = 1,
    // The general categories Cc, Zl and Zp.
    CUNICODE_CONTROL = 2,
    CUNICODE_WHITE_SPACE = 4,
    // It is the second code point of a canonical composition.
    CUNICODE_COMBINES = 8,
};

typedef struct {
    uint8_t flags;
    uint8_t combining_class;
    // Its Script_Extensions, for cunicode_script_set.
    uint16_t scripts;
    // Mappings, for cunicode_mapping; 0 if it stays. Each result is in NFD. Hangul syllables have none.
    uint16_t decomposition;
    uint16_t nfkc_casefold;
    uint16_t prototype;
} cunicode_properties;

// One bit for each script, in the order of cunicode_script_names.
typedef struct {
    uint64_t low, middle, high;
} cunicode_scripts;

extern const char *_Nonnull const cunicode_version;
// Separated by spaces.
extern const char *_Nonnull const cunicode_script_names;

// The code point must be at most 0x10FFFF.
cunicode_properties cunicode_properties_of(uint32_t point);

// The number of code points, followed by these.
const uint32_t *_Nonnull cunicode_mapping(uint16_t mapping);

cunicode_scripts cunicode_script_set(uint16_t scripts);

// The primary composite of two code points, except Hangul syllables; 0 if there is none.
uint32_t cunicode_composite(uint32_t first, uint32_t second);

#endif
