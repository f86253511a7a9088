#ifndef CGUARDS_FAMILY_H
#define CGUARDS_FAMILY_H

#include "CGuards.h"

// Sends the signal to each descendant of this process once.
//
// `shared_group` is that of the command, which has other members too. With `spares_group` its members get nothing.
// A signal that can be handled spares the guards of an inner command with their families, and its witness. That command passes it on.
void cguards_signal_family(int signal, int32_t shared_group, int spares_group);

// Waits for a request. Returns the number of its descriptors, or -1 if the command has ended.
int cguards_receive_request(int socket, struct cguards_request *request, int descriptors[3]);
// Returns 0 if the stream ends before.
int cguards_receive_bytes(int socket, void *bytes, size_t count);

#endif
