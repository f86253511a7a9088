#ifndef COPENSSL_H
#define COPENSSL_H

// The part of the system's OpenSSL 3 or 4 that TLS and encrypted backups need. It is loaded on first use: the build does not need it, and neither does a
// program that uses neither.

#include <stddef.h>
#include <stdint.h>

// Returns NULL if the library is available, otherwise the reason. Call it before any other function here.
const char *copenssl_load(void);

// Writes why the last call of this thread failed.
void copenssl_explain(char *text, size_t count);

// MARK: Contexts

typedef struct copenssl_context copenssl_context;

// Unless stated otherwise these return 1, or 0 on failure.

// Versions are numbers of the protocol: 0x0303 for TLS 1.2, 0x0304 for 1.3.
copenssl_context *copenssl_context_new(int is_server, int lowest_version, int highest_version);
void copenssl_context_free(copenssl_context *context);
// Makes a client offer no protocol (RFC 7301), so that servers use HTTP/1.
void copenssl_context_offer_nothing(copenssl_context *context);

enum { COPENSSL_BAD_CERTIFICATE = -1, COPENSSL_BAD_KEY = -2, COPENSSL_OTHER_KEY = -3 };

// Texts in PEM; the certificate is followed by those that signed it. Returns 1 or one of the above.
int copenssl_context_identify(
    copenssl_context *context, const void *certificates, size_t certificates_count, const void *key, size_t key_count);
// Trusts these CAs, in PEM, and sends their names to clients. NULL selects the system's CAs.
int copenssl_context_trust(copenssl_context *context, const void *authorities, size_t count);
// Requires the peer to present a certificate signed by a trusted CA.
void copenssl_context_require_certificate(copenssl_context *context);
// Rejects certificates that these lists name by issuer and serial number: some in PEM, or one in DER.
int copenssl_context_revoke(copenssl_context *context, const void *lists, size_t count);
// Rejects certificates that have none of these zero-terminated names, as a host among the alternative names or as the common name.
int copenssl_context_allow(copenssl_context *context, const char *names, size_t length, int are_hosts);
// Whether these CAs, lists and names accept a chain from copenssl_session_peer. Its dates do not count.
int copenssl_context_accepts(copenssl_context *context, const char *chain);
// Gets the seconds until the validity of the context's certificate begins and ends. Returns 0 if there is no certificate.
int copenssl_context_validity(copenssl_context *context, int64_t *begins, int64_t *ends);
// Suites of TLS 1.2 as OpenSSL names them, separated by colons.
int copenssl_context_choose(copenssl_context *context, const char *suites);
// OpenSSL's name of a suite that IANA knows under `name`.
const char *copenssl_suite(const char *name);

// MARK: Certificates

// Keys and certificates are zero-terminated texts in PEM.

// Makes a private key on a curve such as `P-256`.
int copenssl_new_key(const char *curve, char *text, size_t count);
// Makes a certificate whose subject has one field, and a serialNumber unless that is empty.
// Usage and hosts are the values of the extensions for extended key usage
// and alternative names, in DER, or empty. A CA has no usage. Without the issuer's certificate it is self-signed.
int copenssl_issue(
    const char *field, const char *name, const char *subject_serial,
    const uint8_t *usage, size_t usage_count, const uint8_t *hosts, size_t hosts_count,
    uint64_t serial, int64_t backdated, int64_t seconds, const char *key_text, const char *issuer_text, const char *issuer_key_text,
    char *text, size_t count);

typedef struct {
    int is_ca, is_for_servers, is_for_clients;
    // Seconds since 1970.
    int64_t begins, ends;
    uint8_t key_hash[32];
    size_t hosts_count;
    // Zero-terminated; empty if there is no usable one.
    char common_name[256], subject_serial[256];
} copenssl_certificate;

// Reads the first certificate. Each of the three names has room for `count` bytes. The hosts are in DER.
int copenssl_describe(const char *text, copenssl_certificate *fields, char *subject, char *issuer, uint8_t *hosts, size_t count);

// Makes a list that revokes all certificates of a text. It is due for an update when its issuer expires.
int copenssl_revocation_list(const char *revoked, const char *issuer_text, const char *issuer_key_text, char *text, size_t count);

// MARK: Encryption

// Scalar, point and result have 32 bytes.
int copenssl_x25519(const uint8_t *scalar, const uint8_t *point, uint8_t *result);
// With SHA-256, so the result has 32 bytes.
int copenssl_hmac(const uint8_t *key, size_t key_count, const uint8_t *text, size_t count, uint8_t *result);
// Works in place; the last 16 bytes are the tag. The key has 32 bytes, and the nonce 12.
int copenssl_chacha20_poly1305(int encrypts, const uint8_t *key, const uint8_t *nonce, uint8_t *bytes, size_t count);

// MARK: Sessions

typedef struct copenssl_session copenssl_session;

// The name is the server name that a client requests; NULL for none.
copenssl_session *copenssl_session_new(copenssl_context *context, int is_server, const char *server_name);
void copenssl_session_free(copenssl_session *session);

// Takes bytes received from the peer.
int copenssl_session_feed(copenssl_session *session, const void *bytes, size_t count);
// Returns 1 if the handshake is complete, 0 if it needs more data from the peer, -1 on failure.
int copenssl_session_greet(copenssl_session *session);

enum { COPENSSL_CLOSED = -1, COPENSSL_FAILED = -2 };

// How many bytes were read, 0 when there are none yet, or one of the above.
int64_t copenssl_session_read(copenssl_session *session, void *bytes, size_t count);
int copenssl_session_write(copenssl_session *session, const void *bytes, size_t count);
// Sends close_notify to the peer.
void copenssl_session_finish(copenssl_session *session);
// How many bytes wait to be sent.
size_t copenssl_session_pending(copenssl_session *session);
size_t copenssl_session_take(copenssl_session *session, void *bytes, size_t count);

// Why the peer's certificate was not accepted; NULL when it was, or when there was none.
const char *copenssl_session_rejection(copenssl_session *session);
// Whether the peer's certificate is for this name or numeric address.
int copenssl_session_is_for(copenssl_session *session, const char *name);
// Reads the peer's certificate, and writes it with its CAs in PEM. Returns 0 without one. The fields lack the usages and the hosts.
int copenssl_session_peer(copenssl_session *session, copenssl_certificate *fields, char *chain, size_t count);

// MARK: Signatures

// As copenssl_load, for what follows.
const char *copenssl_load_signatures(void);

typedef struct copenssl_key copenssl_key;

// Texts in PEM; a public key may be inside a certificate. NULL when it holds none.
copenssl_key *copenssl_private_key(const void *text, size_t count);
copenssl_key *copenssl_public_key(const void *text, size_t count);
// For HMAC.
copenssl_key *copenssl_secret_key(const void *bytes, size_t count);
void copenssl_key_free(copenssl_key *key);
// `RSA` or `EC`.
int copenssl_key_is(const copenssl_key *key, const char *kind);
int copenssl_key_bits(const copenssl_key *key);
int copenssl_keys_match(const copenssl_key *one, const copenssl_key *other);

// The digest is named as `SHA256`. With a salt RSA's padding is PSS, otherwise PKCS #1. Returns the length, 0 when it failed.
size_t copenssl_sign(
    copenssl_key *key, const char *digest, int has_salt, const void *text, size_t text_count, void *signature, size_t count);
int copenssl_verify(
    copenssl_key *key, const char *digest, int has_salt, const void *text, size_t text_count, const void *signature,
    size_t count);

#endif
