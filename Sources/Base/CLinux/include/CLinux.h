#ifndef CLINUX_H
#define CLINUX_H

// Linux interfaces that Glibc's Swift module lacks, and the few instructions that need C.

#include <stddef.h>
#include <stdint.h>

#include "CLinuxServices.h"
#include "CLinuxSimulation.h"
#include "CLinuxSystem.h"

// CRC32C (Castagnoli) of `length` bytes, continuing from `seed` (0 at the start). Uses the SSE 4.2
// instruction where the processor has it, a table otherwise; both give the same value.
uint32_t clinux_crc32c(uint32_t seed, const void *bytes, size_t length);

// Adds `count` blocks of 64 bytes to the eight words of a SHA-256 (FIPS 180-4, section 6.2.2).
void clinux_sha256_blocks(uint32_t *state, const void *blocks, size_t count);
// Returns a context of OpenSSL's SHA-256: a copy of `original`, or an empty one for NULL. Returns NULL without OpenSSL.
void *clinux_sha256_new(const void *original);
// These return 1 on success. A digest has 32 bytes, and a finished context can only be freed.
int clinux_sha256_add(void *context, const void *bytes, size_t count);
int clinux_sha256_finish(void *context, uint8_t *digest);
void clinux_sha256_free(void *context);

// Writes the bytes to standard error with one write(2) and aborts the process.
_Noreturn void clinux_abort(const char *message, size_t length);

#endif
