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
    F(long, BIO_ctrl, (void *, int, long, void *))                                                       \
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

// Marks an errno among the library's own errors.
#define ERROR_OF_SYSTEM 0x80000000ul

void copenssl_explain(char *text, size_t count) {
    const char *reason = NULL;
    // The first error is the cause, the others are its consequences.
    for (unsigned long error = ERR_get_error(); error && !reason; error = ERR_get_error())
        reason = error & ERROR_OF_SYSTEM ? strerror((int)(error & ~ERROR_OF_SYSTEM)) : ERR_reason_error_string(error);
    ERR_clear_error();
    snprintf(text, count, "%s", reason ? reason : "for no reason that is told");
}

// MARK: Contexts

enum {
    CTRL_SET_MIN_VERSION = 123,
    CTRL_SET_MAX_VERSION = 124,
    CTRL_MODE = 33,
    CTRL_SET_SESSION_CACHE = 44,
    CTRL_SET_HOST_NAME = 55,
    MODE_RELEASE_BUFFERS = 0x10,
    PROTOCOL_CHOSEN = 0,
    PROTOCOL_LEFT_OPEN = 3,
};

// Every connection does a full handshake: a client that resumed with a ticket would not be asked for its certificate.
static const uint64_t options = (uint64_t)1 << 14 /* no tickets */ | (uint64_t)1 << 17 /* no compression */
                                | (uint64_t)1 << 30 /* no renegotiation */ | (uint64_t)1 << 22 /* the server's order */
                                | (uint64_t)1 << 7 /* allow EOF without close_notify: HTTP/2 and our frames carry their lengths */;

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
    if (!holds(offered, count, "h2", chosen) && !holds(offered, count, "http/1.1", chosen)) return PROTOCOL_LEFT_OPEN;
    *length = (*chosen)[-1];
    return PROTOCOL_CHOSEN;
}

copenssl_context *copenssl_context_new(int is_server, int lowest_version, int highest_version) {
    ERR_clear_error();
    void *context = SSL_CTX_new(is_server ? TLS_server_method() : TLS_client_method());
    if (!context) return NULL;
    SSL_CTX_set_options(context, options);
    SSL_CTX_ctrl(context, CTRL_MODE, MODE_RELEASE_BUFFERS, NULL);
    SSL_CTX_ctrl(context, CTRL_SET_SESSION_CACHE, 0, NULL);
    SSL_CTX_ctrl(context, CTRL_SET_MIN_VERSION, lowest_version, NULL);
    SSL_CTX_ctrl(context, CTRL_SET_MAX_VERSION, highest_version, NULL);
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

enum { ERROR_WANT_READ = 2, ERROR_ZERO_RETURN = 6, BIO_PENDING = 10, NAME_NOT_ALLOWED = 62, PIECE_MAX = 1 << 30 };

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
    if (server_name) SSL_ctrl(session, CTRL_SET_HOST_NAME, 0, (void *)server_name);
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
    return SSL_get_error(session, result) == ERROR_WANT_READ ? 0 : -1;
}

int64_t copenssl_session_read(copenssl_session *session, void *bytes, size_t count) {
    ERR_clear_error();
    int result = SSL_read(session, bytes, piece(count));
    if (result > 0) return result;
    switch (SSL_get_error(session, result)) {
    case ERROR_WANT_READ: return 0;
    case ERROR_ZERO_RETURN: return COPENSSL_CLOSED;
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
    return (size_t)BIO_ctrl(SSL_get_wbio(session), BIO_PENDING, 0, NULL);
}

size_t copenssl_session_take(copenssl_session *session, void *bytes, size_t count) {
    int taken = BIO_read(SSL_get_wbio(session), bytes, piece(count));
    return taken > 0 ? (size_t)taken : 0;
}

const char *copenssl_session_rejection(copenssl_session *session) {
    long result = SSL_get_verify_result(session);
    if (result == NAME_NOT_ALLOWED) return "its certificate has none of the names that are allowed";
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

size_t copenssl_session_common_name(copenssl_session *session, char *name, size_t count) {
    void *certificate = SSL_get1_peer_certificate(session);
    if (!certificate) return 0;
    size_t length = copenssl_common_name(certificate, name, count);
    X509_free(certificate);
    return length;
}
