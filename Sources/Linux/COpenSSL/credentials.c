// A context's certificate, its trusted CAs, and the rules that reject a certificate although a trusted CA signed it.

#include "COpenSSL.h"
#include "parts.h"

#include <stdlib.h>
#include <string.h>

typedef int (*verify_callback)(int is_good, void *store);
typedef void (*free_callback)(void *parent, void *data, void *all_data, int index, long number, void *pointer);

#define FUNCTIONS(F)                                                                     \
    F(void *, BIO_new_mem_buf, (const void *, int))                                      \
    F(size_t, BIO_ctrl_pending, (void *))                                                \
    F(int, BIO_free, (void *))                                                           \
    F(void *, PEM_read_bio_X509, (void *, void **, void *, void *))                      \
    F(void *, PEM_read_bio_X509_CRL, (void *, void **, void *, void *))                  \
    F(void *, PEM_read_bio_PrivateKey, (void *, void **, void *, void *))                \
    F(void *, d2i_X509_CRL_bio, (void *, void **))                                       \
    F(void, X509_free, (void *))                                                         \
    F(void, X509_CRL_free, (void *))                                                     \
    F(void, EVP_PKEY_free, (void *))                                                     \
    F(int, SSL_CTX_use_certificate, (void *, void *))                                    \
    F(int, SSL_CTX_use_PrivateKey, (void *, void *))                                     \
    F(int, X509_check_private_key, (const void *, const void *))                         \
    F(long, SSL_CTX_ctrl, (void *, int, long, void *))                                   \
    F(void *, SSL_CTX_get_cert_store, (const void *))                                    \
    F(int, SSL_CTX_set_default_verify_paths, (void *))                                   \
    F(int, X509_STORE_set_flags, (void *, unsigned long))                                \
    F(int, X509_STORE_add_cert, (void *, void *))                                        \
    F(int, SSL_CTX_add_client_CA, (void *, void *))                                      \
    F(void, SSL_CTX_set_verify, (void *, int, verify_callback))                          \
    F(int, CRYPTO_get_ex_new_index, (int, long, void *, void *, void *, free_callback))  \
    F(int, SSL_CTX_set_ex_data, (void *, int, void *))                                   \
    F(void *, SSL_CTX_get_ex_data, (const void *, int))                                  \
    F(void *, SSL_get_SSL_CTX, (const void *))                                           \
    F(int, SSL_get_ex_data_X509_STORE_CTX_idx, (void))                                   \
    F(void *, X509_STORE_CTX_get_ex_data, (const void *, int))                           \
    F(void *, X509_STORE_CTX_get_current_cert, (const void *))                           \
    F(int, X509_STORE_CTX_get_error_depth, (const void *))                               \
    F(void, X509_STORE_CTX_set_error, (void *, int))                                     \
    F(int, X509_CRL_get0_by_cert, (void *, void **, void *))                             \
    F(int, X509_check_host, (void *, const char *, size_t, unsigned, char **))           \
    F(int, X509_check_ip_asc, (void *, const char *, unsigned))                          \
    F(void *, X509_get_subject_name, (const void *))                                     \
    F(int, X509_NAME_get_index_by_NID, (void *, int, int))                               \
    F(void *, X509_NAME_get_entry, (const void *, int))                                  \
    F(void *, X509_NAME_ENTRY_get_data, (const void *))                                  \
    F(int, ASN1_STRING_to_UTF8, (unsigned char **, const void *))                        \
    F(void, CRYPTO_free, (void *, const char *, int))                                    \
    F(void *, SSL_new, (void *))                                                         \
    F(void, SSL_free, (void *))                                                          \
    F(void *, SSL_get_certificate, (const void *))                                       \
    F(const void *, X509_get0_notBefore, (const void *))                                 \
    F(const void *, X509_get0_notAfter, (const void *))                                  \
    F(int, ASN1_TIME_diff, (int *, int *, const void *, const void *))                   \
    F(void *, X509_STORE_CTX_new, (void))                                                \
    F(void, X509_STORE_CTX_free, (void *))                                               \
    F(int, X509_STORE_CTX_init, (void *, void *, void *, void *))                        \
    F(void, X509_STORE_CTX_set_flags, (void *, unsigned long))                           \
    F(int, X509_verify_cert, (void *))                                                   \
    F(void *, X509_STORE_CTX_get0_chain, (const void *))                                 \
    F(void *, OPENSSL_sk_new_null, (void))                                               \
    F(int, OPENSSL_sk_push, (void *, const void *))                                      \
    F(int, OPENSSL_sk_num, (const void *))                                               \
    F(void *, OPENSSL_sk_value, (const void *, int))                                     \
    F(void, OPENSSL_sk_pop_free, (void *, void (*)(void *)))                             \
    F(void, ERR_clear_error, (void))                                                     \
    F(unsigned long, ERR_peek_last_error, (void))

FUNCTIONS(COPENSSL_DECLARE)

// Macros and inline functions of the headers.
#define SSL_CTX_add0_chain_cert(context, certificate) SSL_CTX_ctrl(context, 89, 0, certificate)
#define ERR_GET_LIB(error) ((error) >> 23 & 0xFF)
#define ERR_GET_REASON(error) ((error) & 0x7FFFFF)

enum {
    SSL_VERIFY_PEER = 1,
    SSL_VERIFY_FAIL_IF_NO_PEER_CERT = 2,
    X509_V_FLAG_PARTIAL_CHAIN = 0x80000,
    X509_V_FLAG_NO_CHECK_TIME = 0x200000,
    X509_V_OK = 0,
    X509_V_ERR_CERT_REVOKED = 23,
    X509_V_ERR_HOSTNAME_MISMATCH = 62,
    NID_commonName = 13,
    NID_serialNumber = 105,
    X509_CHECK_FLAG_NEVER_CHECK_SUBJECT = 0x20,
    CRYPTO_EX_INDEX_SSL_CTX = 1,
    ERR_LIB_PEM = 9,
    PEM_R_NO_START_LINE = 108,
};

// MARK: Additional verification rules

// Belongs to the library's context, which lives until its last session has ended.
struct rules {
    void **revocations;
    size_t revocation_count;
    // Zero-terminated strings.
    char *names;
    size_t names_length;
    int are_hosts;
};

static int rules_index;

static void free_rules(void *parent, void *data, void *all_data, int index, long number, void *pointer) {
    (void)parent, (void)all_data, (void)index, (void)number, (void)pointer;
    struct rules *rules = data;
    if (!rules) return;
    for (size_t place = 0; place < rules->revocation_count; place++) X509_CRL_free(rules->revocations[place]);
    free(rules->revocations);
    free(rules->names);
    free(rules);
}

static struct rules *rules_of(void *context) {
    struct rules *rules = SSL_CTX_get_ex_data(context, rules_index);
    if (rules) return rules;
    rules = calloc(1, sizeof *rules);
    if (rules && SSL_CTX_set_ex_data(context, rules_index, rules) == 1) return rules;
    free(rules);
    return NULL;
}

static size_t subject_field(void *certificate, int kind, char *name, size_t count) {
    void *subject = X509_get_subject_name(certificate);
    int last = -1;
    for (int next; (next = X509_NAME_get_index_by_NID(subject, kind, last)) >= 0;) last = next;
    if (last < 0) return 0;
    unsigned char *text = NULL;
    int length = ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, last)));
    // A name with a zero byte would be read differently from what the CA signed.
    size_t kept = length > 0 && (size_t)length + 1 < count && !memchr(text, 0, (size_t)length) ? (size_t)length : 0;
    if (kept > 0) {
        memcpy(name, text, kept);
        name[kept] = 0;
    }
    CRYPTO_free(text, "", 0);
    return kept;
}

size_t copenssl_common_name(void *certificate, char *name, size_t count) {
    return subject_field(certificate, NID_commonName, name, count);
}

size_t copenssl_subject_serial(void *certificate, char *text, size_t count) {
    return subject_field(certificate, NID_serialNumber, text, count);
}

static int is_named(void *certificate, const char *name, int is_host) {
    if (is_host) {
        // Negative if the text is not an address.
        int is_for = X509_check_ip_asc(certificate, name, 0);
        return (is_for < 0 ? X509_check_host(certificate, name, 0, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, NULL) : is_for) == 1;
    }
    char found[256];
    return copenssl_common_name(certificate, found, sizeof found) > 0 && strcmp(found, name) == 0;
}

static int is_allowed(void *certificate, const struct rules *rules) {
    if (!rules->names) return 1;
    for (size_t start = 0; start < rules->names_length; start += strlen(rules->names + start) + 1)
        if (is_named(certificate, rules->names + start, rules->are_hosts)) return 1;
    return 0;
}

// The peer's own certificate has depth 0.
static int error_by_rules(const struct rules *rules, void *certificate, int depth) {
    if (!rules) return X509_V_OK;
    void *entry = NULL;
    for (size_t place = 0; place < rules->revocation_count; place++)
        // By issuer and serial number.
        if (X509_CRL_get0_by_cert(rules->revocations[place], &entry, certificate) == 1) return X509_V_ERR_CERT_REVOKED;
    return depth > 0 || is_allowed(certificate, rules) ? X509_V_OK : X509_V_ERR_HOSTNAME_MISMATCH;
}

// Called for each certificate of a chain, the CA's first.
static int verify(int is_good, void *store) {
    if (!is_good) return 0;
    void *session = X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx());
    const struct rules *rules = session ? SSL_CTX_get_ex_data(SSL_get_SSL_CTX(session), rules_index) : NULL;
    int error = error_by_rules(rules, X509_STORE_CTX_get_current_cert(store), X509_STORE_CTX_get_error_depth(store));
    if (error != X509_V_OK) X509_STORE_CTX_set_error(store, error);
    return error == X509_V_OK;
}

int copenssl_context_accepts(copenssl_context *context, const char *chain) {
    void *file = BIO_new_mem_buf(chain, -1), *given = OPENSSL_sk_new_null(), *store = X509_STORE_CTX_new();
    for (void *next; file && given && (next = PEM_read_bio_X509(file, NULL, copenssl_no_password, NULL));)
        if (OPENSSL_sk_push(given, next) <= 0) X509_free(next);
    int is_good =
        store && given && OPENSSL_sk_num(given) > 0
        && X509_STORE_CTX_init(store, SSL_CTX_get_cert_store(context), OPENSSL_sk_value(given, 0), given) == 1;
    if (is_good) X509_STORE_CTX_set_flags(store, X509_V_FLAG_NO_CHECK_TIME);
    is_good = is_good && X509_verify_cert(store) == 1;
    const struct rules *rules = SSL_CTX_get_ex_data(context, rules_index);
    void *verified = is_good ? X509_STORE_CTX_get0_chain(store) : NULL;
    for (int depth = 0; is_good && depth < OPENSSL_sk_num(verified); depth++)
        is_good = error_by_rules(rules, OPENSSL_sk_value(verified, depth), depth) == X509_V_OK;
    X509_STORE_CTX_free(store);
    OPENSSL_sk_pop_free(given, X509_free);
    BIO_free(file);
    ERR_clear_error();
    return is_good;
}

const char *copenssl_load_credentials(void *library) {
    const char *missing = NULL;
    FUNCTIONS(COPENSSL_FIND)
    if (missing) return missing;
    rules_index = CRYPTO_get_ex_new_index(CRYPTO_EX_INDEX_SSL_CTX, 0, NULL, NULL, NULL, free_rules);
    return rules_index < 0 ? "OpenSSL cannot allocate an index for application data" : NULL;
}

// MARK: Contexts

// Whether reading stopped at the end of the input, and not at malformed data.
static int is_at_end(void) {
    unsigned long error = ERR_peek_last_error();
    if (ERR_GET_LIB(error) != ERR_LIB_PEM || ERR_GET_REASON(error) != PEM_R_NO_START_LINE) return 0;
    ERR_clear_error();
    return 1;
}

// Adds the certificates after the first to the context.
static int add_chain(void *context, void *file) {
    for (void *next; (next = PEM_read_bio_X509(file, NULL, copenssl_no_password, NULL));) {
        if (SSL_CTX_add0_chain_cert(context, next) == 1) continue;
        X509_free(next);
        return 0;
    }
    return is_at_end();
}

int copenssl_context_identify(
    copenssl_context *context, const void *certificates, size_t certificates_count, const void *key, size_t key_count) {
    ERR_clear_error();
    void *file = BIO_new_mem_buf(certificates, (int)certificates_count);
    void *certificate = PEM_read_bio_X509(file, NULL, copenssl_no_password, NULL);
    int is_good = certificate && SSL_CTX_use_certificate(context, certificate) == 1 && add_chain(context, file);
    BIO_free(file);
    if (!is_good) {
        X509_free(certificate);
        return COPENSSL_BAD_CERTIFICATE;
    }
    file = BIO_new_mem_buf(key, (int)key_count);
    void *private_key = PEM_read_bio_PrivateKey(file, NULL, copenssl_no_password, NULL);
    BIO_free(file);
    int result = 1;
    if (!private_key)
        result = COPENSSL_BAD_KEY;
    else if (X509_check_private_key(certificate, private_key) != 1)
        result = COPENSSL_OTHER_KEY;
    else if (SSL_CTX_use_PrivateKey(context, private_key) != 1)
        result = COPENSSL_BAD_KEY;
    EVP_PKEY_free(private_key);
    X509_free(certificate);
    return result;
}

int copenssl_context_trust(copenssl_context *context, const void *authorities, size_t count) {
    ERR_clear_error();
    void *store = SSL_CTX_get_cert_store(context);
    // Every listed certificate is trusted, even one that is not self-signed. Go, and so etcd, does the same.
    X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
    if (!authorities) return SSL_CTX_set_default_verify_paths(context) == 1;
    void *file = BIO_new_mem_buf(authorities, (int)count);
    int is_good = 1, found = 0;
    for (void *next; is_good && (next = PEM_read_bio_X509(file, NULL, copenssl_no_password, NULL)); found++) {
        is_good = X509_STORE_add_cert(store, next) == 1 && SSL_CTX_add_client_CA(context, next) == 1;
        X509_free(next);
    }
    BIO_free(file);
    return is_good && found > 0 && is_at_end();
}

void copenssl_context_require_certificate(copenssl_context *context) {
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, verify);
}

int copenssl_context_revoke(copenssl_context *context, const void *lists, size_t count) {
    ERR_clear_error();
    struct rules *rules = rules_of(context);
    if (!rules) return 0;
    void *file = BIO_new_mem_buf(lists, (int)count);
    void *list = PEM_read_bio_X509_CRL(file, NULL, copenssl_no_password, NULL);
    int is_text = list != NULL;
    if (!is_text) {
        BIO_free(file);
        ERR_clear_error();
        file = BIO_new_mem_buf(lists, (int)count);
        list = d2i_X509_CRL_bio(file, NULL);
    }
    // The reader of PEM skips other data. A list in DER has a zero byte before its signature.
    int is_good = list != NULL && !(is_text && memchr(lists, 0, count));
    while (list) {
        void **longer = realloc(rules->revocations, (rules->revocation_count + 1) * sizeof *longer);
        if (!longer) {
            X509_CRL_free(list);
            is_good = 0;
            break;
        }
        rules->revocations = longer;
        rules->revocations[rules->revocation_count++] = list;
        // A line end may follow.
        if (!is_text && BIO_ctrl_pending(file) <= 2) break;
        list = is_text ? PEM_read_bio_X509_CRL(file, NULL, copenssl_no_password, NULL) : d2i_X509_CRL_bio(file, NULL);
        if (!is_text && !list) is_good = 0;
    }
    BIO_free(file);
    return is_good && (!is_text || is_at_end());
}

int copenssl_context_allow(copenssl_context *context, const char *names, size_t length, int are_hosts) {
    struct rules *rules = rules_of(context);
    if (!rules || length == 0 || names[length - 1] != 0 || !(rules->names = malloc(length))) return 0;
    memcpy(rules->names, names, length);
    rules->names_length = length;
    rules->are_hosts = are_hosts;
    return 1;
}

static int64_t seconds_until(const void *time) {
    int days = 0, seconds = 0;
    if (ASN1_TIME_diff(&days, &seconds, NULL, time) != 1) return 0;
    return (int64_t)days * 86400 + seconds;
}

int copenssl_context_validity(copenssl_context *context, int64_t *begins, int64_t *ends) {
    void *session = SSL_new(context), *certificate = session ? SSL_get_certificate(session) : NULL;
    if (certificate) {
        *begins = seconds_until(X509_get0_notBefore(certificate));
        *ends = seconds_until(X509_get0_notAfter(certificate));
    }
    SSL_free(session);
    return certificate != NULL;
}
