// Creates self-signed certificates.

#include "COpenSSL.h"
#include "parts.h"

#include <string.h>

#define FUNCTIONS(F)                                                                                       \
    F(void *, EVP_PKEY_Q_keygen, (void *, const char *, const char *, ...))                                \
    F(void, EVP_PKEY_free, (void *))                                                                       \
    F(void *, X509_new, (void))                                                                            \
    F(void, X509_free, (void *))                                                                           \
    F(int, X509_set_version, (void *, long))                                                               \
    F(void *, X509_get_serialNumber, (void *))                                                             \
    F(int, ASN1_INTEGER_set_uint64, (void *, uint64_t))                                                    \
    F(void *, X509_getm_notBefore, (const void *))                                                         \
    F(void *, X509_getm_notAfter, (const void *))                                                          \
    F(void *, X509_gmtime_adj, (void *, long))                                                             \
    F(void *, X509_get_subject_name, (const void *))                                                       \
    F(int, X509_NAME_add_entry_by_txt, (void *, const char *, int, const unsigned char *, int, int, int))  \
    F(int, X509_set_issuer_name, (void *, const void *))                                                   \
    F(int, X509_set_pubkey, (void *, void *))                                                              \
    F(void *, X509V3_EXT_conf_nid, (void *, void *, int, const char *))                                    \
    F(int, X509_add_ext, (void *, void *, int))                                                            \
    F(void, X509_EXTENSION_free, (void *))                                                                 \
    F(const void *, EVP_sha512, (void))                                                                    \
    F(int, X509_sign, (void *, void *, const void *))                                                      \
    F(const void *, BIO_s_mem, (void))                                                                     \
    F(void *, BIO_new, (const void *))                                                                     \
    F(int, BIO_free, (void *))                                                                             \
    F(int, BIO_read, (void *, void *, int))                                                                \
    F(int, PEM_write_bio_X509, (void *, const void *))                                                     \
    F(int, PEM_write_bio_PrivateKey_traditional, (void *, const void *, const void *, const void *, int, void *, void *)) \
    F(void, ERR_clear_error, (void))

FUNCTIONS(COPENSSL_DECLARE)

const char *copenssl_load_self_signed(void *library) {
    const char *missing = NULL;
    FUNCTIONS(COPENSSL_FIND)
    return missing;
}

enum { VERSION_3 = 2, ASCII = 0x1001, KEY_USAGE = 83, ALTERNATIVE_NAMES = 85, BASIC_CONSTRAINTS = 87, EXTENDED_USAGE = 126 };

static int extend(void *certificate, int kind, const char *value) {
    void *extension = X509V3_EXT_conf_nid(NULL, NULL, kind, value);
    int is_good = extension && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return is_good;
}

static int fill(void *certificate, void *key, const char *organization, const char *names, uint64_t serial, int64_t seconds) {
    void *subject = X509_get_subject_name(certificate);
    // Valid from an hour ago, because the verifier's clock may be behind.
    return X509_set_version(certificate, VERSION_3) == 1
           && ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), serial) == 1
           && X509_gmtime_adj(X509_getm_notBefore(certificate), -3600)
           && X509_gmtime_adj(X509_getm_notAfter(certificate), (long)seconds)
           && X509_NAME_add_entry_by_txt(subject, "O", ASCII, (const unsigned char *)organization, -1, -1, 0) == 1
           && X509_set_issuer_name(certificate, subject) == 1 && X509_set_pubkey(certificate, key) == 1
           && extend(certificate, KEY_USAGE, "critical,digitalSignature,keyEncipherment")
           && extend(certificate, EXTENDED_USAGE, "serverAuth") && extend(certificate, BASIC_CONSTRAINTS, "critical,CA:FALSE")
           && extend(certificate, ALTERNATIVE_NAMES, names) && X509_sign(certificate, key, EVP_sha512()) > 0;
}

// Takes what was written as text; 0 when it does not fit.
static int take(void *file, char *text, size_t count) {
    int length = BIO_read(file, text, (int)count);
    if (length <= 0 || (size_t)length >= count) return 0;
    text[length] = 0;
    return 1;
}

int copenssl_self_signed(
    const char *organization, const char *names, uint64_t serial, int64_t seconds, char *certificate_text,
    size_t certificate_count, char *key_text, size_t key_count) {
    ERR_clear_error();
    void *key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-521"), *certificate = X509_new();
    void *certificate_file = BIO_new(BIO_s_mem()), *key_file = BIO_new(BIO_s_mem());
    int is_good = key && certificate && certificate_file && key_file
                  && fill(certificate, key, organization, names, serial, seconds)
                  && PEM_write_bio_X509(certificate_file, certificate) == 1
                  && PEM_write_bio_PrivateKey_traditional(key_file, key, NULL, NULL, 0, NULL, NULL) == 1
                  && take(certificate_file, certificate_text, certificate_count) && take(key_file, key_text, key_count);
    BIO_free(certificate_file);
    BIO_free(key_file);
    X509_free(certificate);
    EVP_PKEY_free(key);
    return is_good;
}
