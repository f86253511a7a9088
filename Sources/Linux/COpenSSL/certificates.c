// Creates keys and certificates, and reads the fields of certificates.

#include "COpenSSL.h"
#include "parts.h"

#include <time.h>

#define FUNCTIONS(F)                                                                                       \
    F(void *, EVP_PKEY_Q_keygen, (void *, const char *, const char *, ...))                                \
    F(void, EVP_PKEY_free, (void *))                                                                       \
    F(int, EVP_PKEY_get_bits, (const void *))                                                              \
    F(void *, X509_new, (void))                                                                            \
    F(void, X509_free, (void *))                                                                           \
    F(int, X509_set_version, (void *, long))                                                               \
    F(void *, X509_get_serialNumber, (void *))                                                             \
    F(int, ASN1_INTEGER_set_uint64, (void *, uint64_t))                                                    \
    F(void *, X509_getm_notBefore, (const void *))                                                         \
    F(void *, X509_getm_notAfter, (const void *))                                                          \
    F(void *, X509_gmtime_adj, (void *, long))                                                             \
    F(int, ASN1_TIME_to_tm, (const void *, struct tm *))                                                   \
    F(void *, X509_get_subject_name, (const void *))                                                       \
    F(void *, X509_get_issuer_name, (const void *))                                                        \
    F(void *, X509_NAME_new, (void))                                                                       \
    F(void, X509_NAME_free, (void *))                                                                      \
    F(int, X509_set_subject_name, (void *, const void *))                                                  \
    F(int, X509_NAME_add_entry_by_txt, (void *, const char *, int, const unsigned char *, int, int, int))  \
    F(int, X509_NAME_print_ex, (void *, const void *, int, unsigned long))                                 \
    F(int, X509_set_issuer_name, (void *, const void *))                                                   \
    F(int, X509_set_pubkey, (void *, void *))                                                              \
    F(int, X509_pubkey_digest, (const void *, const void *, unsigned char *, unsigned *))                  \
    F(int, X509_check_private_key, (const void *, const void *))                                           \
    F(int, X509_check_ca, (void *))                                                                        \
    F(uint32_t, X509_get_extended_key_usage, (void *))                                                     \
    F(void, X509V3_set_ctx, (void *, void *, void *, void *, void *, int))                                 \
    F(void *, X509V3_EXT_conf_nid, (void *, void *, int, const char *))                                    \
    F(int, X509V3_EXT_print, (void *, void *, unsigned long, int))                                         \
    F(int, X509_add_ext, (void *, void *, int))                                                            \
    F(int, X509_get_ext_by_NID, (const void *, int, int))                                                  \
    F(void *, X509_get_ext, (const void *, int))                                                           \
    F(void, X509_EXTENSION_free, (void *))                                                                 \
    F(const void *, EVP_sha256, (void))                                                                    \
    F(const void *, EVP_sha512, (void))                                                                    \
    F(int, X509_sign, (void *, void *, const void *))                                                      \
    F(const void *, BIO_s_mem, (void))                                                                     \
    F(void *, BIO_new, (const void *))                                                                     \
    F(void *, BIO_new_mem_buf, (const void *, int))                                                        \
    F(int, BIO_free, (void *))                                                                             \
    F(int, BIO_read, (void *, void *, int))                                                                \
    F(void *, PEM_read_bio_X509, (void *, void **, void *, void *))                                        \
    F(void *, PEM_read_bio_PrivateKey, (void *, void **, void *, void *))                                  \
    F(int, PEM_write_bio_X509, (void *, const void *))                                                     \
    F(int, PEM_write_bio_PrivateKey, (void *, const void *, const void *, const void *, int, void *, void *)) \
    F(void, ERR_clear_error, (void))

FUNCTIONS(COPENSSL_DECLARE)

const char *copenssl_load_certificates(void *library) {
    const char *missing = NULL;
    FUNCTIONS(COPENSSL_FIND)
    return missing;
}

enum {
    VERSION_3 = 2,
    ASCII = 0x1001,
    KEY_ID = 82,
    KEY_USAGE = 83,
    ALTERNATIVE_NAMES = 85,
    BASIC_CONSTRAINTS = 87,
    ISSUER_KEY_ID = 90,
    EXTENDED_USAGE = 126,
    FOR_SERVERS = 1,
    FOR_CLIENTS = 2,
    // XN_FLAG_SEP_CPLUS_SPC, ASN1_STRFLGS_UTF8_CONVERT and ASN1_STRFLGS_ESC_CTRL.
    NAME_ON_ONE_LINE = 2 << 16 | 0x10 | 2,
};

// Moves what was written into a zero-terminated text, and frees the file. Returns 0 if the text is empty or cut.
static int take(void *file, char *text, size_t count) {
    int length = file ? BIO_read(file, text, (int)count - 1) : 0;
    BIO_free(file);
    text[length > 0 ? length : 0] = 0;
    return length > 0 && (size_t)length < count - 1;
}

static void *parse(void *(*read)(void *, void **, void *, void *), const char *text) {
    void *file = BIO_new_mem_buf(text, -1);
    void *parsed = file ? read(file, NULL, copenssl_no_password, NULL) : NULL;
    BIO_free(file);
    return parsed;
}

// MARK: Creating

int copenssl_new_key(const char *curve, char *text, size_t count) {
    ERR_clear_error();
    void *key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", curve), *file = BIO_new(BIO_s_mem());
    int is_good = key && file && PEM_write_bio_PrivateKey(file, key, NULL, NULL, 0, NULL, NULL) == 1;
    EVP_PKEY_free(key);
    return take(file, text, count) && is_good;
}

// An empty value adds nothing.
static int extend(void *certificate, void *issuer, int kind, const char *value) {
    if (!*value) return 1;
    // Room for an X509V3_CTX, which has eight fields in OpenSSL 3 and 4.
    void *context[16] = {0};
    X509V3_set_ctx(context, issuer, certificate, NULL, NULL, 0);
    void *extension = X509V3_EXT_conf_nid(NULL, context, kind, value);
    int is_good = extension && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return is_good;
}

static int add_extensions(void *certificate, void *issuer, const char *usage, const char *hosts) {
    int is_ca = !*usage;
    // Strict verifiers, such as that of Python 3.13, require the IDs of both keys.
    return extend(certificate, issuer, BASIC_CONSTRAINTS, is_ca ? "critical,CA:TRUE,pathlen:0" : "critical,CA:FALSE")
           && extend(certificate, issuer, KEY_USAGE, is_ca ? "critical,keyCertSign,cRLSign" : "critical,digitalSignature")
           && extend(certificate, issuer, EXTENDED_USAGE, usage) && extend(certificate, issuer, ALTERNATIVE_NAMES, hosts)
           && extend(certificate, issuer, KEY_ID, "hash")
           && extend(certificate, issuer, ISSUER_KEY_ID, issuer == certificate ? "" : "keyid,issuer");
}

// The name that a certificate returns is constant since OpenSSL 4.
static int set_subject(void *certificate, const char *field, const char *name) {
    void *subject = X509_NAME_new();
    int is_good = subject && X509_NAME_add_entry_by_txt(subject, field, ASCII, (const unsigned char *)name, -1, -1, 0) == 1
                  && X509_set_subject_name(certificate, subject) == 1;
    X509_NAME_free(subject);
    return is_good;
}

int copenssl_issue(
    const char *field, const char *name, const char *usage, const char *hosts, uint64_t serial, int64_t seconds,
    const char *key_text, const char *issuer_text, const char *issuer_key_text, char *text, size_t count) {
    ERR_clear_error();
    void *certificate = X509_new(), *file = BIO_new(BIO_s_mem());
    void *key = parse(PEM_read_bio_PrivateKey, key_text), *issuer_key = parse(PEM_read_bio_PrivateKey, issuer_key_text);
    void *issuer = issuer_text ? parse(PEM_read_bio_X509, issuer_text) : certificate;
    // Valid from an hour ago, because the verifier's clock may be behind.
    int is_good =
        certificate && file && key && issuer_key && issuer && X509_set_version(certificate, VERSION_3) == 1
        && ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), serial) == 1
        && X509_gmtime_adj(X509_getm_notBefore(certificate), -3600)
        && X509_gmtime_adj(X509_getm_notAfter(certificate), (long)seconds)
        && set_subject(certificate, field, name)
        && X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 && X509_set_pubkey(certificate, key) == 1
        && X509_check_private_key(issuer, issuer_key) == 1 && add_extensions(certificate, issuer, usage, hosts)
        && X509_sign(certificate, issuer_key, EVP_PKEY_get_bits(issuer_key) > 256 ? EVP_sha512() : EVP_sha256()) > 0
        && PEM_write_bio_X509(file, certificate) == 1;
    if (issuer != certificate) X509_free(issuer);
    X509_free(certificate);
    EVP_PKEY_free(key);
    EVP_PKEY_free(issuer_key);
    return take(file, text, count) && is_good;
}

// MARK: Reading

static void print_name(const void *name, char *text, size_t count) {
    void *file = BIO_new(BIO_s_mem());
    if (file) X509_NAME_print_ex(file, name, 0, NAME_ON_ONE_LINE);
    take(file, text, count);
}

static int64_t unix_seconds(const void *time) {
    struct tm parts = {0};
    return ASN1_TIME_to_tm(time, &parts) == 1 ? timegm(&parts) : 0;
}

int copenssl_describe(const char *text, copenssl_certificate *fields, char *subject, char *issuer, char *hosts, size_t count) {
    ERR_clear_error();
    void *certificate = parse(PEM_read_bio_X509, text);
    if (!certificate) return 0;
    print_name(X509_get_subject_name(certificate), subject, count);
    print_name(X509_get_issuer_name(certificate), issuer, count);
    void *file = BIO_new(BIO_s_mem()), *names = X509_get_ext(certificate, X509_get_ext_by_NID(certificate, ALTERNATIVE_NAMES, -1));
    if (file && names) X509V3_EXT_print(file, names, 0, 0);
    take(file, hosts, count);
    // Without the extension all bits are set.
    uint32_t usage = X509_get_extended_key_usage(certificate);
    fields->is_for_servers = (usage & FOR_SERVERS) != 0;
    fields->is_for_clients = (usage & FOR_CLIENTS) != 0;
    fields->is_ca = X509_check_ca(certificate) != 0;
    fields->begins = unix_seconds(X509_getm_notBefore(certificate));
    fields->ends = unix_seconds(X509_getm_notAfter(certificate));
    int is_good = X509_pubkey_digest(certificate, EVP_sha256(), fields->key_hash, NULL) == 1;
    X509_free(certificate);
    return is_good;
}
