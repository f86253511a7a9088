#include "CUnicode.h"

#include "tables.inc"

cunicode_properties cunicode_properties_of(uint32_t point) {
    return properties[blocks[block_numbers[point >> BLOCK_BITS] << BLOCK_BITS | (point & ((1 << BLOCK_BITS) - 1))]];
}

const uint32_t *cunicode_mapping(uint16_t mapping) { return &mappings[mapping]; }

cunicode_scripts cunicode_script_set(uint16_t scripts) { return script_sets[scripts]; }

uint32_t cunicode_composite(uint32_t first, uint32_t second) {
    unsigned low = 0, high = sizeof compositions / sizeof compositions[0];
    while (low < high) {
        unsigned middle = (low + high) / 2;
        const uint32_t *row = compositions[middle];
        if (row[0] == first && row[1] == second) return row[2];
        if (row[0] < first || (row[0] == first && row[1] < second)) low = middle + 1;
        else high = middle;
    }
    return 0;
}
