#ifndef COPENSSL_PARTS_H
#define COPENSSL_PARTS_H

// How the source files of this module find their functions in the library.
//
// They use only functions and macros of OpenSSL's manual that are not deprecated, and none of its structures.
// A number is the value of a macro in the headers, and has that macro's name.

#include <dlfcn.h>

// Each file lists its functions as F(result, name, arguments), with the types of the headers of OpenSSL 3 and 4.
#define COPENSSL_DECLARE(result, name, arguments) static result(*name) arguments;
#define COPENSSL_FIND(result, name, arguments) \
    if (!(*(void **)&name = dlsym(library, #name))) missing = "the system's OpenSSL lacks " #name;

// The handle of libssl, after copenssl_load.
extern void *copenssl_library;

// These return NULL, or what the library lacks.
const char *copenssl_load_credentials(void *library);
const char *copenssl_load_certificates(void *library);
const char *copenssl_load_encryption(void *library);

// The passphrase callback for keys. It provides no passphrase.
int copenssl_no_password(char *text, int count, int writes, void *data);

// Writes the last common name of the subject, which is the one that etcd uses. Returns its length; 0 if there is no usable one.
size_t copenssl_common_name(void *certificate, char *name, size_t count);
// The same for the attribute serialNumber of the subject.
size_t copenssl_subject_serial(void *certificate, char *text, size_t count);

#endif
