// Signing keys and signatures.

#include "COpenSSL.h"
#include "parts.h"

#include <pthread.h>

typedef int (*ask_password)(char *, int, int, void *);

#define FUNCTIONS(F)                                                                            \
    F(void *, BIO_new_mem_buf, (const void *, int))                                             \
    F(int, BIO_free, (void *))                                                                  \
    F(void *, PEM_read_bio_PrivateKey, (void *, void **, ask_password, void *))                 \
    F(void *, PEM_read_bio_PUBKEY, (void *, void **, ask_password, void *))                     \
    F(void *, PEM_read_bio_X509, (void *, void **, ask_password, void *))                       \
    F(void *, X509_get_pubkey, (void *))                                                        \
    F(void, X509_free, (void *))                                                                \
    F(void *, EVP_PKEY_new_raw_private_key, (int, void *, const unsigned char *, size_t))       \
    F(void, EVP_PKEY_free, (void *))                                                            \
    F(int, EVP_PKEY_is_a, (const void *, const char *))                                         \
    F(int, EVP_PKEY_get_bits, (const void *))                                                   \
    F(int, EVP_PKEY_eq, (const void *, const void *))                                           \
    F(int, EVP_PKEY_CTX_set_rsa_padding, (void *, int))                                         \
    F(int, EVP_PKEY_CTX_set_rsa_pss_saltlen, (void *, int))                                     \
    F(const void *, EVP_get_digestbyname, (const char *))                                       \
    F(void *, EVP_MD_CTX_new, (void))                                                           \
    F(void, EVP_MD_CTX_free, (void *))                                                          \
    F(int, EVP_DigestSignInit, (void *, void **, const void *, void *, void *))                 \
    F(int, EVP_DigestSign, (void *, unsigned char *, size_t *, const unsigned char *, size_t))  \
    F(int, EVP_DigestVerifyInit, (void *, void **, const void *, void *, void *))               \
    F(int, EVP_DigestVerify, (void *, const unsigned char *, size_t, const unsigned char *, size_t)) \
    F(void, ERR_clear_error, (void))

FUNCTIONS(COPENSSL_DECLARE)

static const char *missing = NULL;

static void load(void) {
    missing = copenssl_load();
    if (missing) return;
    void *library = copenssl_library;
    FUNCTIONS(COPENSSL_FIND)
}

const char *copenssl_load_signatures(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    return missing;
}

enum { EVP_PKEY_HMAC = 855, RSA_PKCS1_PSS_PADDING = 6, RSA_PSS_SALTLEN_DIGEST = -1, RSA_PSS_SALTLEN_AUTO = -2 };

copenssl_key *copenssl_private_key(const void *text, size_t count) {
    ERR_clear_error();
    void *file = BIO_new_mem_buf(text, (int)count);
    void *key = file ? PEM_read_bio_PrivateKey(file, NULL, copenssl_no_password, NULL) : NULL;
    BIO_free(file);
    return key;
}

copenssl_key *copenssl_public_key(const void *text, size_t count) {
    ERR_clear_error();
    void *file = BIO_new_mem_buf(text, (int)count);
    void *key = file ? PEM_read_bio_PUBKEY(file, NULL, copenssl_no_password, NULL) : NULL;
    BIO_free(file);
    if (key) return key;
    file = BIO_new_mem_buf(text, (int)count);
    void *certificate = file ? PEM_read_bio_X509(file, NULL, copenssl_no_password, NULL) : NULL;
    BIO_free(file);
    if (!certificate) return NULL;
    key = X509_get_pubkey(certificate);
    X509_free(certificate);
    return key;
}

copenssl_key *copenssl_secret_key(const void *bytes, size_t count) {
    ERR_clear_error();
    return EVP_PKEY_new_raw_private_key(EVP_PKEY_HMAC, NULL, bytes, count);
}

void copenssl_key_free(copenssl_key *key) { EVP_PKEY_free(key); }

int copenssl_key_is(const copenssl_key *key, const char *kind) { return EVP_PKEY_is_a(key, kind) == 1; }

int copenssl_key_bits(const copenssl_key *key) { return EVP_PKEY_get_bits(key); }

int copenssl_keys_match(const copenssl_key *one, const copenssl_key *other) { return EVP_PKEY_eq(one, other) == 1; }

static int set_padding(void *options, int has_salt, int salt) {
    return !has_salt
           || (EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING) == 1 && EVP_PKEY_CTX_set_rsa_pss_saltlen(options, salt) == 1);
}

size_t copenssl_sign(
    copenssl_key *key, const char *digest, int has_salt, const void *text, size_t text_count, void *signature, size_t count) {
    ERR_clear_error();
    void *context = EVP_MD_CTX_new(), *options = NULL;
    size_t length = count;
    int is_good = context && EVP_DigestSignInit(context, &options, EVP_get_digestbyname(digest), NULL, key) == 1
                  && set_padding(options, has_salt, RSA_PSS_SALTLEN_DIGEST)
                  && EVP_DigestSign(context, signature, &length, text, text_count) == 1;
    EVP_MD_CTX_free(context);
    return is_good ? length : 0;
}

int copenssl_verify(
    copenssl_key *key, const char *digest, int has_salt, const void *text, size_t text_count, const void *signature, size_t count) {
    ERR_clear_error();
    void *context = EVP_MD_CTX_new(), *options = NULL;
    int is_good = context && EVP_DigestVerifyInit(context, &options, EVP_get_digestbyname(digest), NULL, key) == 1
                  && set_padding(options, has_salt, RSA_PSS_SALTLEN_AUTO)
                  && EVP_DigestVerify(context, signature, count, text, text_count) == 1;
    EVP_MD_CTX_free(context);
    return is_good;
}
