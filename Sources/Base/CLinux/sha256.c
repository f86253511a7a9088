#include <dlfcn.h>
#include <pthread.h>

#include "CLinux.h"

// The first 32 bits of the fractional parts of the cube roots of the first 64 primes.
static const uint32_t round_words[64] = {
    0x428A2F98, 0x71374491, 0xB5C0FBCF, 0xE9B5DBA5, 0x3956C25B, 0x59F111F1, 0x923F82A4, 0xAB1C5ED5,
    0xD807AA98, 0x12835B01, 0x243185BE, 0x550C7DC3, 0x72BE5D74, 0x80DEB1FE, 0x9BDC06A7, 0xC19BF174,
    0xE49B69C1, 0xEFBE4786, 0x0FC19DC6, 0x240CA1CC, 0x2DE92C6F, 0x4A7484AA, 0x5CB0A9DC, 0x76F988DA,
    0x983E5152, 0xA831C66D, 0xB00327C8, 0xBF597FC7, 0xC6E00BF3, 0xD5A79147, 0x06CA6351, 0x14292967,
    0x27B70A85, 0x2E1B2138, 0x4D2C6DFC, 0x53380D13, 0x650A7354, 0x766A0ABB, 0x81C2C92E, 0x92722C85,
    0xA2BFE8A1, 0xA81A664B, 0xC24B8B70, 0xC76C51A3, 0xD192E819, 0xD6990624, 0xF40E3585, 0x106AA070,
    0x19A4C116, 0x1E376C08, 0x2748774C, 0x34B0BCB5, 0x391C0CB3, 0x4ED8AA4A, 0x5B9CCA4F, 0x682E6FF3,
    0x748F82EE, 0x78A5636F, 0x84C87814, 0x8CC70208, 0x90BEFFFA, 0xA4506CEB, 0xBEF9A3F7, 0xC67178F2,
};

#define ROTATED(word, count) ((word) >> (count) | (word) << (32 - (count)))

// The rounds are unrolled, so that the working variables stay in registers and change their roles without moves.
void clinux_sha256_blocks(uint32_t *state, const void *blocks, size_t count) {
    for (const uint8_t *block = blocks; count > 0; count--, block += 64) {
        uint32_t a = state[0], b = state[1], c = state[2], d = state[3];
        uint32_t e = state[4], f = state[5], g = state[6], h = state[7];
        uint32_t words[16];
#pragma unroll
        for (int round = 0; round < 64; round++) {
            uint32_t word;
            if (round < 16) {
                const uint8_t *at = block + 4 * round;
                word = (uint32_t)at[0] << 24 | (uint32_t)at[1] << 16 | (uint32_t)at[2] << 8 | at[3];
            } else {
                uint32_t early = words[(round - 15) & 15], late = words[(round - 2) & 15];
                word = words[round & 15] + (ROTATED(early, 7) ^ ROTATED(early, 18) ^ early >> 3)
                    + words[(round - 7) & 15] + (ROTATED(late, 17) ^ ROTATED(late, 19) ^ late >> 10);
            }
            words[round & 15] = word;
            uint32_t first = h + round_words[round] + word + (g ^ (e & (f ^ g)))
                + (ROTATED(e, 6) ^ ROTATED(e, 11) ^ ROTATED(e, 25));
            uint32_t second = (ROTATED(a, 2) ^ ROTATED(a, 13) ^ ROTATED(a, 22)) + (b ^ ((a ^ b) & (b ^ c)));
            h = g, g = f, f = e, e = d + first;
            d = c, c = b, b = a, a = first + second;
        }
        state[0] += a, state[1] += b, state[2] += c, state[3] += d;
        state[4] += e, state[5] += f, state[6] += g, state[7] += h;
    }
}

// MARK: OpenSSL's SHA-256, which uses the processor's vector or SHA instructions

#define FUNCTIONS(F)                                               \
    F(int, OPENSSL_init_crypto, (uint64_t, const void *))          \
    F(void *, EVP_MD_fetch, (void *, const char *, const char *))  \
    F(void *, EVP_MD_CTX_new, (void))                              \
    F(void, EVP_MD_CTX_free, (void *))                             \
    F(int, EVP_MD_CTX_copy_ex, (void *, const void *))             \
    F(int, EVP_DigestInit_ex, (void *, const void *, void *))      \
    F(int, EVP_DigestUpdate, (void *, const void *, size_t))       \
    F(int, EVP_DigestFinal_ex, (void *, uint8_t *, unsigned *))
#define DECLARE(result, name, arguments) static result(*name) arguments;
#define FIND(result, name, arguments) \
    if (!(*(void **)&name = dlsym(library, #name))) return;

FUNCTIONS(DECLARE)

enum { OPENSSL_INIT_NO_ATEXIT = 0x80000 };

static void *algorithm;

static void load(void) {
    void *library = dlopen("libcrypto.so.4", RTLD_NOW | RTLD_LOCAL);
    if (!library) library = dlopen("libcrypto.so.3", RTLD_NOW | RTLD_LOCAL);
    if (!library) return;
    FUNCTIONS(FIND)
    // Other threads may still hash while the process exits.
    if (OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL) == 1) algorithm = EVP_MD_fetch(NULL, "SHA2-256", NULL);
}

void *clinux_sha256_new(const void *original) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    void *context = algorithm ? EVP_MD_CTX_new() : NULL;
    if (!context) return NULL;
    if ((original ? EVP_MD_CTX_copy_ex(context, original) : EVP_DigestInit_ex(context, algorithm, NULL)) == 1) return context;
    EVP_MD_CTX_free(context);
    return NULL;
}

int clinux_sha256_add(void *context, const void *bytes, size_t count) { return EVP_DigestUpdate(context, bytes, count); }

int clinux_sha256_finish(void *context, uint8_t *digest) { return EVP_DigestFinal_ex(context, digest, NULL); }

void clinux_sha256_free(void *context) { EVP_MD_CTX_free(context); }
