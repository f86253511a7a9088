#ifndef CLINUX_SERVICES_H
#define CLINUX_SERVICES_H

// Access to the service manager and DNS. Return values are as in CLinuxSystem.h.

#include <stddef.h>
#include <stdint.h>

// Sends one datagram to a Unix socket without waiting. A path that begins with a zero byte is an abstract name.
int64_t clinux_send_datagram(const void *path, size_t path_length, const void *bytes, size_t count);

// Asks the system's resolver for the SRV records of a name, which may block for seconds. Writes the raw response and
// returns its length, or -1 with *failure pointing to a text.
int clinux_query_services(const char *name, void *answer, int answer_max, const char **failure);

#endif
