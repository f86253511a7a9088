#include "COpenSSL.h"
#include "parts.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>

// MARK: The library

// As in the headers of OpenSSL 3 and 4, which are not needed here: its functions keep their types for as long as the library keeps its major version.
#define FUNCTIONS(F)                                                                                     \
    F(const void *, TLS_server_method, (void))                                                           \
    F(const void *, TLS_client_method, (void))                                                           \
    F(void *, SSL_CTX_new, (const void *))                                                               \
    F(void, SSL_CTX_free, (void *))                                                                      \
    F(long, SSL_CTX_ctrl, (void *, int, long, void *))                                                   \
    F(uint64_t, SSL_CTX_set_options, (void *, uint64_t))                                                 \
    F(int, SSL_CTX_set_num_tickets, (void *, size_t))                                                    \
    F(void, SSL_CTX_set_default_passwd_cb, (void *, int (*)(char *, int, int, void *)))                  \
    F(int, SSL_CTX_set_cipher_list, (void *, const char *))                                              \
    F(int, SSL_CTX_set_alpn_protos, (void *, const unsigned char *, unsigned))                           \
    F(void, SSL_CTX_set_alpn_select_cb, (void *, select_protocol, void *))                               \
    F(const char *, OPENSSL_cipher_name, (const char *))                                                 \
    F(void *, SSL_new, (void *))                                                                         \
    F(void, SSL_free, (void *))                                                                          \
    F(void, SSL_set_bio, (void *, void *, void *))                                                       \
    F(void *, SSL_get_rbio, (const void *))                                                              \
    F(void *, SSL_get_wbio, (const void *))                                                              \
    F(void, SSL_set_accept_state, (void *))                                                              \
    F(void, SSL_set_connect_state, (void *))                                                             \
    F(long, SSL_ctrl, (void *, int, long, void *))                                                       \
    F(int, SSL_do_handshake, (void *))                                                                   \
    F(int, SSL_read, (void *, void *, int))                                                              \
    F(int, SSL_write, (void *, const void *, int))                                                       \
    F(int, SSL_shutdown, (void *))                                                                       \
    F(int, SSL_get_error, (const void *, int))                                                           \
    F(long, SSL_get_verify_result, (const void *))                                                       \
    F(void *, SSL_get1_peer_certificate, (const void *))                                                 \
    F(void, X509_free, (void *))                                                                         \
    F(int, X509_check_host, (void *, const char *, size_t, unsigned, char **))                           \
    F(int, X509_check_ip_asc, (void *, const char *, unsigned))                                          \
    F(const char *, X509_verify_cert_error_string, (long))                                               \
    F(const void *, BIO_s_mem, (void))                                                                   \
    F(void *, BIO_new, (const void *))                                                                   \
    F(int, BIO_write, (void *, const void *, int))                                                       \
    F(int, BIO_read, (void *, void *, int))                                                              \
    F(size_t, BIO_ctrl_pending, (void *))                                                                \
    F(void, ERR_clear_error, (void))                                                                     \
    F(unsigned long, ERR_get_error, (void))                                                              \
    F(const char *, ERR_reason_error_string, (unsigned long))

typedef int (*select_protocol)(
    void *, const unsigned char **, unsigned char *, const unsigned char *, unsigned, void *);

FUNCTIONS(COPENSSL_DECLARE)

static const char *missing = NULL;

void *copenssl_library;

static void load(void) {
    void *library = dlopen("libssl.so.4", RTLD_NOW | RTLD_LOCAL);
    if (!library) library = dlopen("libssl.so.3", RTLD_NOW | RTLD_LOCAL);
    copenssl_library = library;
    if (!library) {
        missing = "cannot load libssl.so.3 or libssl.so.4: install OpenSSL 3 or 4";
        return;
    }
    FUNCTIONS(COPENSSL_FIND)
    if (!missing) missing = copenssl_load_credentials(library);
    if (!missing) missing = copenssl_load_certificates(library);
    if (!missing) missing = copenssl_load_encryption(library);
}

const char *copenssl_load(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    return missing;
}

void copenssl_explain(char *text, size_t count) {
    const char *reason = NULL;
    // The first error is the cause, the others are its consequences.
    for (unsigned long error = ERR_get_error(); error && !reason; error = ERR_get_error())
        reason = ERR_reason_error_string(error);
    ERR_clear_error();
    snprintf(text, count, "%s", reason ? reason : "for no reason that is told");
}

// MARK: Contexts

// These macros of the headers stand for calls of the control functions.
#define SSL_CTX_set_mode(context, mode) SSL_CTX_ctrl(context, 33, mode, NULL)
#define SSL_CTX_set_session_cache_mode(context, mode) SSL_CTX_ctrl(context, 44, mode, NULL)
#define SSL_CTX_set_min_proto_version(context, version) SSL_CTX_ctrl(context, 123, version, NULL)
#define SSL_CTX_set_max_proto_version(context, version) SSL_CTX_ctrl(context, 124, version, NULL)
#define SSL_set_tlsext_host_name(session, name) SSL_ctrl(session, 55, 0, (void *)(name))

enum {
    SSL_MODE_RELEASE_BUFFERS = 0x10,
    SSL_SESS_CACHE_OFF = 0,
    SSL_TLSEXT_ERR_OK = 0,
    SSL_TLSEXT_ERR_NOACK = 3,
    SSL_OP_IGNORE_UNEXPECTED_EOF = 1 << 7,
    SSL_OP_NO_TICKET = 1 << 14,
    SSL_OP_NO_COMPRESSION = 1 << 17,
    SSL_OP_CIPHER_SERVER_PREFERENCE = 1 << 22,
    SSL_OP_NO_RENEGOTIATION = 1 << 30,
};

// Every connection does a full handshake: a client that resumed with a ticket would not be asked for its certificate.
// It may end without close_notify, because HTTP/2 and our frames carry their lengths.
static const uint64_t options = SSL_OP_NO_TICKET | SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION
                                | SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_IGNORE_UNEXPECTED_EOF;

// Never prompt for the passphrase of a key.
int copenssl_no_password(char *text, int count, int writes, void *data) {
    (void)text, (void)count, (void)writes, (void)data;
    return -1;
}

static int holds(const unsigned char *offered, unsigned count, const char *name, const unsigned char **found) {
    size_t length = strlen(name);
    for (unsigned place = 0; place < count; place += 1 + offered[place]) {
        if (place + 1 + offered[place] > count) return 0;
        if (offered[place] != length || memcmp(offered + place + 1, name, length) != 0) continue;
        *found = offered + place + 1;
        return 1;
    }
    return 0;
}

// RFC 7301. A client that offers both, as browsers and curl do, gets HTTP/2, as from etcd.
// A client that offers no known protocol is still accepted: its first bytes identify the protocol.
static int choose_protocol(
    void *session, const unsigned char **chosen, unsigned char *length, const unsigned char *offered, unsigned count,
    void *data) {
    (void)session, (void)data;
    if (!holds(offered, count, "h2", chosen) && !holds(offered, count, "http/1.1", chosen)) return SSL_TLSEXT_ERR_NOACK;
    *length = (*chosen)[-1];
    return SSL_TLSEXT_ERR_OK;
}

copenssl_context *copenssl_context_new(int is_server, int lowest_version, int highest_version) {
    ERR_clear_error();
    void *context = SSL_CTX_new(is_server ? TLS_server_method() : TLS_client_method());
    if (!context) return NULL;
    SSL_CTX_set_options(context, options);
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_min_proto_version(context, lowest_version);
    SSL_CTX_set_max_proto_version(context, highest_version);
    SSL_CTX_set_num_tickets(context, 0);
    SSL_CTX_set_default_passwd_cb(context, copenssl_no_password);
    if (is_server)
        SSL_CTX_set_alpn_select_cb(context, choose_protocol, NULL);
    else
        SSL_CTX_set_alpn_protos(context, (const unsigned char *)"\x02h2", 3);
    return context;
}

void copenssl_context_offer_nothing(copenssl_context *context) { SSL_CTX_set_alpn_protos(context, NULL, 0); }

void copenssl_context_free(copenssl_context *context) { SSL_CTX_free(context); }

int copenssl_context_choose(copenssl_context *context, const char *suites) {
    ERR_clear_error();
    return SSL_CTX_set_cipher_list(context, suites) == 1;
}

const char *copenssl_suite(const char *name) {
    const char *found = OPENSSL_cipher_name(name);
    return found && strcmp(found, "(NONE)") != 0 ? found : NULL;
}

// MARK: Sessions

enum { SSL_ERROR_WANT_READ = 2, SSL_ERROR_ZERO_RETURN = 6, X509_V_ERR_HOSTNAME_MISMATCH = 62, PIECE_MAX = 1 << 30 };

static int piece(size_t count) { return count > PIECE_MAX ? PIECE_MAX : (int)count; }

copenssl_session *copenssl_session_new(copenssl_context *context, int is_server, const char *server_name) {
    ERR_clear_error();
    void *session = SSL_new(context), *input = BIO_new(BIO_s_mem()), *output = BIO_new(BIO_s_mem());
    if (!session || !input || !output) return NULL;
    SSL_set_bio(session, input, output);
    if (is_server)
        SSL_set_accept_state(session);
    else
        SSL_set_connect_state(session);
    if (server_name) SSL_set_tlsext_host_name(session, server_name);
    return session;
}

void copenssl_session_free(copenssl_session *session) { SSL_free(session); }

int copenssl_session_feed(copenssl_session *session, const void *bytes, size_t count) {
    return BIO_write(SSL_get_rbio(session), bytes, piece(count)) == (int)count;
}

int copenssl_session_greet(copenssl_session *session) {
    ERR_clear_error();
    int result = SSL_do_handshake(session);
    if (result == 1) return 1;
    return SSL_get_error(session, result) == SSL_ERROR_WANT_READ ? 0 : -1;
}

int64_t copenssl_session_read(copenssl_session *session, void *bytes, size_t count) {
    ERR_clear_error();
    int result = SSL_read(session, bytes, piece(count));
    if (result > 0) return result;
    switch (SSL_get_error(session, result)) {
    case SSL_ERROR_WANT_READ: return 0;
    case SSL_ERROR_ZERO_RETURN: return COPENSSL_CLOSED;
    default: return COPENSSL_FAILED;
    }
}

int copenssl_session_write(copenssl_session *session, const void *bytes, size_t count) {
    ERR_clear_error();
    return SSL_write(session, bytes, piece(count)) == (int)count;
}

void copenssl_session_finish(copenssl_session *session) {
    ERR_clear_error();
    SSL_shutdown(session);
}

size_t copenssl_session_pending(copenssl_session *session) {
    return BIO_ctrl_pending(SSL_get_wbio(session));
}

size_t copenssl_session_take(copenssl_session *session, void *bytes, size_t count) {
    int taken = BIO_read(SSL_get_wbio(session), bytes, piece(count));
    return taken > 0 ? (size_t)taken : 0;
}

const char *copenssl_session_rejection(copenssl_session *session) {
    long result = SSL_get_verify_result(session);
    if (result == X509_V_ERR_HOSTNAME_MISMATCH) return "its certificate has none of the names that are allowed";
    return result == 0 ? NULL : X509_verify_cert_error_string(result);
}

int copenssl_session_is_for(copenssl_session *session, const char *name) {
    void *certificate = SSL_get1_peer_certificate(session);
    if (!certificate) return 0;
    // Negative if the text is not an address.
    int is_for = X509_check_ip_asc(certificate, name, 0);
    if (is_for < 0) is_for = X509_check_host(certificate, name, 0, 0, NULL);
    X509_free(certificate);
    return is_for == 1;
}
