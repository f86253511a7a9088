// X25519, HMAC-SHA-256 and ChaCha20-Poly1305.

#include "COpenSSL.h"
#include "parts.h"

#define FUNCTIONS(F)                                                                                                \
    F(void *, EVP_PKEY_new_raw_private_key, (int, void *, const uint8_t *, size_t))                                 \
    F(void *, EVP_PKEY_new_raw_public_key, (int, void *, const uint8_t *, size_t))                                  \
    F(void, EVP_PKEY_free, (void *))                                                                                \
    F(void *, EVP_PKEY_CTX_new, (void *, void *))                                                                   \
    F(void, EVP_PKEY_CTX_free, (void *))                                                                            \
    F(int, EVP_PKEY_derive_init, (void *))                                                                          \
    F(int, EVP_PKEY_derive_set_peer, (void *, void *))                                                              \
    F(int, EVP_PKEY_derive, (void *, uint8_t *, size_t *))                                                          \
    F(const void *, EVP_sha256, (void))                                                                             \
    F(uint8_t *, HMAC, (const void *, const void *, int, const uint8_t *, size_t, uint8_t *, unsigned *))           \
    F(const void *, EVP_get_cipherbyname, (const char *))                                                           \
    F(void *, EVP_CIPHER_CTX_new, (void))                                                                           \
    F(void, EVP_CIPHER_CTX_free, (void *))                                                                          \
    F(int, EVP_CIPHER_CTX_ctrl, (void *, int, int, void *))                                                         \
    F(int, EVP_CipherInit_ex, (void *, const void *, void *, const uint8_t *, const uint8_t *, int))                \
    F(int, EVP_CipherUpdate, (void *, uint8_t *, int *, const uint8_t *, int))                                      \
    F(int, EVP_CipherFinal_ex, (void *, uint8_t *, int *))                                                          \
    F(void, ERR_clear_error, (void))

FUNCTIONS(COPENSSL_DECLARE)

const char *copenssl_load_encryption(void *library) {
    const char *missing = NULL;
    FUNCTIONS(COPENSSL_FIND)
    return missing;
}

enum { EVP_PKEY_X25519 = 1034, KEY_BYTES = 32, TAG_BYTES = 16, EVP_CTRL_AEAD_GET_TAG = 0x10, EVP_CTRL_AEAD_SET_TAG = 0x11 };

int copenssl_x25519(const uint8_t *scalar, const uint8_t *point, uint8_t *result) {
    void *own = EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, NULL, scalar, KEY_BYTES);
    void *other = EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, NULL, point, KEY_BYTES);
    void *context = own ? EVP_PKEY_CTX_new(own, NULL) : NULL;
    size_t count = KEY_BYTES;
    int is_good = context && other && EVP_PKEY_derive_init(context) == 1 && EVP_PKEY_derive_set_peer(context, other) == 1
                  && EVP_PKEY_derive(context, result, &count) == 1;
    EVP_PKEY_CTX_free(context);
    EVP_PKEY_free(other);
    EVP_PKEY_free(own);
    ERR_clear_error();
    return is_good;
}

int copenssl_hmac(const uint8_t *key, size_t key_count, const uint8_t *text, size_t count, uint8_t *result) {
    return HMAC(EVP_sha256(), key, (int)key_count, text, count, result, NULL) != NULL;
}

int copenssl_chacha20_poly1305(int encrypts, const uint8_t *key, const uint8_t *nonce, uint8_t *bytes, size_t count) {
    if (count < TAG_BYTES) return 0;
    // By name, because a library that was built without this cipher must still serve TLS.
    const void *cipher = EVP_get_cipherbyname("ChaCha20-Poly1305");
    void *context = EVP_CIPHER_CTX_new();
    uint8_t *tag = bytes + count - TAG_BYTES;
    int length = 0;
    int is_good = cipher && context && EVP_CipherInit_ex(context, cipher, NULL, key, nonce, encrypts) == 1
                  && (encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, TAG_BYTES, tag) == 1)
                  && EVP_CipherUpdate(context, bytes, &length, bytes, (int)(count - TAG_BYTES)) == 1
                  && EVP_CipherFinal_ex(context, tag, &length) == 1
                  && (!encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, TAG_BYTES, tag) == 1);
    EVP_CIPHER_CTX_free(context);
    ERR_clear_error();
    return is_good;
}
