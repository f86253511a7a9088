// Creates keys, certificates and revocation lists, and reads the fields of certificates.

#include "COpenSSL.h"
#include "parts.h"

#include <string.h>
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
    F(const void *, X509_get0_subject_key_id, (void *))                                                    \
    F(void *, X509_EXTENSION_create_by_NID, (void **, int, int, void *))                                   \
    F(void *, X509_EXTENSION_get_data, (void *))                                                           \
    F(void *, ASN1_STRING_type_new, (int))                                                                 \
    F(int, ASN1_STRING_set, (void *, const void *, int))                                                   \
    F(const uint8_t *, ASN1_STRING_get0_data, (const void *))                                              \
    F(int, ASN1_STRING_length, (const void *))                                                             \
    F(void, ASN1_STRING_free, (void *))                                                                    \
    F(int, X509_add_ext, (void *, void *, int))                                                            \
    F(int, X509_get_ext_by_NID, (const void *, int, int))                                                  \
    F(void *, X509_get_ext, (const void *, int))                                                           \
    F(void, X509_EXTENSION_free, (void *))                                                                 \
    F(const void *, EVP_sha1, (void))                                                                      \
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
    F(void *, SSL_get0_verified_chain, (const void *))                                                     \
    F(int, OPENSSL_sk_num, (const void *))                                                                 \
    F(void *, OPENSSL_sk_value, (const void *, int))                                                       \
    F(void *, X509_CRL_new, (void))                                                                        \
    F(void, X509_CRL_free, (void *))                                                                       \
    F(int, X509_CRL_set_version, (void *, long))                                                           \
    F(int, X509_CRL_set_issuer_name, (void *, const void *))                                               \
    F(int, X509_CRL_set1_lastUpdate, (void *, const void *))                                               \
    F(int, X509_CRL_set1_nextUpdate, (void *, const void *))                                               \
    F(int, X509_CRL_add0_revoked, (void *, void *))                                                        \
    F(int, X509_CRL_sort, (void *))                                                                        \
    F(int, X509_CRL_sign, (void *, void *, const void *))                                                  \
    F(int, PEM_write_bio_X509_CRL, (void *, const void *))                                                 \
    F(void *, X509_REVOKED_new, (void))                                                                    \
    F(void, X509_REVOKED_free, (void *))                                                                   \
    F(int, X509_REVOKED_set_serialNumber, (void *, void *))                                                \
    F(int, X509_REVOKED_set_revocationDate, (void *, void *))                                              \
    F(void, ERR_clear_error, (void))

FUNCTIONS(COPENSSL_DECLARE)

const char *copenssl_load_certificates(void *library) {
    const char *missing = NULL;
    FUNCTIONS(COPENSSL_FIND)
    return missing;
}

enum {
    X509_VERSION_3 = 2,
    X509_CRL_VERSION_2 = 1,
    MBSTRING_ASC = 0x1001,
    NID_subject_key_identifier = 82,
    NID_key_usage = 83,
    NID_subject_alt_name = 85,
    NID_basic_constraints = 87,
    NID_authority_key_identifier = 90,
    NID_ext_key_usage = 126,
    XKU_SSL_SERVER = 1,
    XKU_SSL_CLIENT = 2,
    V_ASN1_OCTET_STRING = 4,
    XN_FLAG_SEP_CPLUS_SPC = 2 << 16,
    ASN1_STRFLGS_UTF8_CONVERT = 0x10,
    ASN1_STRFLGS_ESC_CTRL = 2,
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

// The value is in DER, as RFC 5280 section 4.2.1 defines it.
static int extend(void *certificate, int kind, int is_critical, const void *value, size_t count) {
    void *bytes = ASN1_STRING_type_new(V_ASN1_OCTET_STRING), *extension = NULL;
    int is_good = bytes && ASN1_STRING_set(bytes, value, (int)count) == 1
                  && (extension = X509_EXTENSION_create_by_NID(NULL, kind, is_critical, bytes))
                  && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    ASN1_STRING_free(bytes);
    return is_good;
}

// Strict verifiers, such as that of Python 3.13, require the IDs of both keys.
static int add_key_ids(void *certificate, void *issuer) {
    uint8_t id[128] = {0x04, 20};
    if (X509_pubkey_digest(certificate, EVP_sha1(), id + 2, NULL) != 1) return 0;
    if (!extend(certificate, NID_subject_key_identifier, 0, id, 22)) return 0;
    const void *issuer_id = issuer == certificate ? NULL : X509_get0_subject_key_id(issuer);
    size_t count = issuer_id ? (size_t)ASN1_STRING_length(issuer_id) : 0;
    if (count == 0 || count > sizeof id - 4) return 1;
    id[0] = 0x30, id[1] = (uint8_t)(count + 2), id[2] = 0x80, id[3] = (uint8_t)count;
    memcpy(id + 4, ASN1_STRING_get0_data(issuer_id), count);
    return extend(certificate, NID_authority_key_identifier, 0, id, count + 4);
}

static int add_extensions(void *certificate, const uint8_t *usage, size_t usage_count, const uint8_t *hosts, size_t hosts_count) {
    static const uint8_t last_ca[] = {0x30, 6, 0x01, 1, 0xFF, 0x02, 1, 0}, no_ca[] = {0x30, 0};
    static const uint8_t signs_certificates_and_crls[] = {0x03, 2, 1, 0x06}, signs_data[] = {0x03, 2, 7, 0x80};
    int is_ca = usage_count == 0;
    return extend(certificate, NID_basic_constraints, 1, is_ca ? last_ca : no_ca, is_ca ? sizeof last_ca : sizeof no_ca)
           && extend(certificate, NID_key_usage, 1, is_ca ? signs_certificates_and_crls : signs_data, sizeof signs_data)
           && (is_ca || extend(certificate, NID_ext_key_usage, 0, usage, usage_count))
           && (hosts_count == 0 || extend(certificate, NID_subject_alt_name, 0, hosts, hosts_count));
}

// The name that a certificate returns is constant since OpenSSL 4.
static int set_subject(void *certificate, const char *field, const char *name, const char *serial) {
    void *subject = X509_NAME_new();
    int is_good = subject && X509_NAME_add_entry_by_txt(subject, field, MBSTRING_ASC, (const unsigned char *)name, -1, -1, 0) == 1
                  && (!*serial || X509_NAME_add_entry_by_txt(subject, "serialNumber", MBSTRING_ASC, (const unsigned char *)serial, -1, -1, 0) == 1)
                  && X509_set_subject_name(certificate, subject) == 1;
    X509_NAME_free(subject);
    return is_good;
}

static const void *digest_for(const void *key) { return EVP_PKEY_get_bits(key) > 256 ? EVP_sha512() : EVP_sha256(); }

int copenssl_issue(
    const char *field, const char *name, const char *subject_serial,
    const uint8_t *usage, size_t usage_count, const uint8_t *hosts, size_t hosts_count,
    uint64_t serial, int64_t backdated, int64_t seconds, const char *key_text, const char *issuer_text, const char *issuer_key_text,
    char *text, size_t count) {
    ERR_clear_error();
    void *certificate = X509_new(), *file = BIO_new(BIO_s_mem());
    void *key = parse(PEM_read_bio_PrivateKey, key_text), *issuer_key = parse(PEM_read_bio_PrivateKey, issuer_key_text);
    void *issuer = issuer_text ? parse(PEM_read_bio_X509, issuer_text) : certificate;
    int is_good =
        certificate && file && key && issuer_key && issuer && X509_set_version(certificate, X509_VERSION_3) == 1
        && ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), serial) == 1
        && X509_gmtime_adj(X509_getm_notBefore(certificate), (long)-backdated)
        && X509_gmtime_adj(X509_getm_notAfter(certificate), (long)seconds)
        && set_subject(certificate, field, name, subject_serial)
        && X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 && X509_set_pubkey(certificate, key) == 1
        && X509_check_private_key(issuer, issuer_key) == 1
        && add_extensions(certificate, usage, usage_count, hosts, hosts_count) && add_key_ids(certificate, issuer)
        && X509_sign(certificate, issuer_key, digest_for(issuer_key)) > 0
        && PEM_write_bio_X509(file, certificate) == 1;
    if (issuer != certificate) X509_free(issuer);
    X509_free(certificate);
    EVP_PKEY_free(key);
    EVP_PKEY_free(issuer_key);
    return take(file, text, count) && is_good;
}

static int add_revoked(void *list, void *certificate, void *time) {
    void *entry = X509_REVOKED_new();
    if (entry && X509_REVOKED_set_serialNumber(entry, X509_get_serialNumber(certificate)) == 1
        && X509_REVOKED_set_revocationDate(entry, time) == 1 && X509_CRL_add0_revoked(list, entry) == 1)
        return 1;
    X509_REVOKED_free(entry);
    return 0;
}

int copenssl_revocation_list(const char *revoked, const char *issuer_text, const char *issuer_key_text, char *text, size_t count) {
    ERR_clear_error();
    void *list = X509_CRL_new(), *now = X509_gmtime_adj(NULL, 0);
    void *input = BIO_new_mem_buf(revoked, -1), *file = BIO_new(BIO_s_mem());
    void *issuer = parse(PEM_read_bio_X509, issuer_text), *key = parse(PEM_read_bio_PrivateKey, issuer_key_text);
    int is_good =
        list && now && input && file && issuer && key && X509_CRL_set_version(list, X509_CRL_VERSION_2) == 1
        && X509_CRL_set_issuer_name(list, X509_get_subject_name(issuer)) == 1 && X509_CRL_set1_lastUpdate(list, now) == 1
        && X509_CRL_set1_nextUpdate(list, X509_getm_notAfter(issuer)) == 1;
    for (void *next; is_good && (next = PEM_read_bio_X509(input, NULL, copenssl_no_password, NULL)); X509_free(next))
        is_good = add_revoked(list, next, now);
    is_good = is_good && X509_CRL_sort(list) == 1 && X509_CRL_sign(list, key, digest_for(key)) > 0
        && PEM_write_bio_X509_CRL(file, list) == 1;
    X509_CRL_free(list);
    ASN1_STRING_free(now);
    BIO_free(input);
    X509_free(issuer);
    EVP_PKEY_free(key);
    return take(file, text, count) && is_good;
}

// MARK: Reading

static void print_name(const void *name, char *text, size_t count) {
    void *file = BIO_new(BIO_s_mem());
    if (file) X509_NAME_print_ex(file, name, 0, XN_FLAG_SEP_CPLUS_SPC | ASN1_STRFLGS_UTF8_CONVERT | ASN1_STRFLGS_ESC_CTRL);
    take(file, text, count);
}

static int64_t unix_seconds(const void *time) {
    struct tm parts = {0};
    return ASN1_TIME_to_tm(time, &parts) == 1 ? timegm(&parts) : 0;
}

static int identify(void *certificate, copenssl_certificate *fields) {
    fields->begins = unix_seconds(X509_getm_notBefore(certificate));
    fields->ends = unix_seconds(X509_getm_notAfter(certificate));
    if (copenssl_common_name(certificate, fields->common_name, sizeof fields->common_name) == 0) fields->common_name[0] = 0;
    if (copenssl_subject_serial(certificate, fields->subject_serial, sizeof fields->subject_serial) == 0) fields->subject_serial[0] = 0;
    return X509_pubkey_digest(certificate, EVP_sha256(), fields->key_hash, NULL) == 1;
}

int copenssl_session_peer(copenssl_session *session, copenssl_certificate *fields, char *chain, size_t count) {
    void *certificates = SSL_get0_verified_chain(session);
    if (!certificates || OPENSSL_sk_num(certificates) < 1) return 0;
    void *file = BIO_new(BIO_s_mem());
    for (int place = 0; file && place < OPENSSL_sk_num(certificates); place++)
        PEM_write_bio_X509(file, OPENSSL_sk_value(certificates, place));
    // A chain that is cut does not pass a later verification, and its peer connects again.
    take(file, chain, count);
    return identify(OPENSSL_sk_value(certificates, 0), fields);
}

int copenssl_describe(const char *text, copenssl_certificate *fields, char *subject, char *issuer, uint8_t *hosts, size_t count) {
    ERR_clear_error();
    void *certificate = parse(PEM_read_bio_X509, text);
    if (!certificate) return 0;
    print_name(X509_get_subject_name(certificate), subject, count);
    print_name(X509_get_issuer_name(certificate), issuer, count);
    int place = X509_get_ext_by_NID(certificate, NID_subject_alt_name, -1);
    if (place >= 0) {
        void *names = X509_EXTENSION_get_data(X509_get_ext(certificate, place));
        size_t length = (size_t)ASN1_STRING_length(names);
        fields->hosts_count = length < count ? length : count;
        if (length > 0) memcpy(hosts, ASN1_STRING_get0_data(names), fields->hosts_count);
    }
    // Without the extension all bits are set.
    uint32_t usage = X509_get_extended_key_usage(certificate);
    fields->is_for_servers = (usage & XKU_SSL_SERVER) != 0;
    fields->is_for_clients = (usage & XKU_SSL_CLIENT) != 0;
    fields->is_ca = X509_check_ca(certificate) != 0;
    int is_good = identify(certificate, fields);
    X509_free(certificate);
    return is_good;
}
