#ifndef CGUARDS_H
#define CGUARDS_H

// See the module Guards. Unless stated otherwise the functions return a value that is not negative, or -1 with errno set.

#include <stddef.h>
#include <stdint.h>

// The name and the whole command line of a guard. So `pkill` for the command or for the program misses it.
#define CGUARDS_NAME "program-guard"
#define CGUARDS_WITNESS_NAME "signal-witness"

// MARK: The protocol, on a stream socket

enum {
    // Starts a program. It has three descriptors, and is followed by the path, the arguments and the variables as C strings.
    CGUARDS_START,
    CGUARDS_SIGNAL,
    // Gives up the processes that still run.
    CGUARDS_RELEASE,
    // Makes another guard, with the same parent. It has one descriptor: the socket of the new guard.
    CGUARDS_COPY,
};

struct cguards_request {
    int32_t kind;
    // For CGUARDS_START.
    int32_t bytes, argument_count, shares_group;
    // For CGUARDS_SIGNAL: whether the descendants get it too, and whether the group of the command has had it.
    int32_t signal, reaches_family, spares_group;
};

// One report may have several of these.
enum {
    // The first report. `value` is the ID of the guard, or a negated errno if it could not be made.
    CGUARDS_READY = 1,
    // `value` is the ID of the program, or a negated errno.
    CGUARDS_STARTED = 2,
    // `value` is the exit code that a shell would report.
    CGUARDS_EXITED = 4,
    // The guard has no child, and can start another program.
    CGUARDS_EMPTY = 8,
    // The last report. The guard stays the parent of the released processes until they or the command end.
    CGUARDS_RELEASED = 16,
};

struct cguards_report {
    int32_t events, value;
    // With CGUARDS_EXITED: the signals that the program caught or blocked at its end. Bit 0 is signal 1.
    uint64_t handled;
};

int cguards_socket_pair(int *first, int *second);
// Sends all of the request, at most three descriptors, and `request.bytes` bytes. Never raises SIGPIPE.
int cguards_send(int socket, struct cguards_request request, const int *descriptors, int count, const void *bytes);
// Waits for a report. Returns 1, or 0 if the guard has ended.
int cguards_receive(int socket, struct cguards_report *report);

// Runs the program of this process again, as a guard that serves the socket. Returns its ID.
int32_t cguards_spawn(int socket);

// MARK: Processes

// Descendants whose parent ends become children of this process.
int cguards_adopt_orphans(void);

struct cguards_process {
    int32_t pid;
    // The position of its parent in the list; -1 for a child of the root.
    int32_t parent;
};

// Whether /proc belongs to the PID namespace of this process, and has the lists of children.
int cguards_can_list(void);
// Lists the children of a process, or all its descendants with parents first. Returns their number. The caller frees the list.
int cguards_list(int32_t root, int is_recursive, struct cguards_process **list);
int cguards_is_guard(int32_t pid);

struct cguards_signals {
    uint64_t pending, blocked, caught;
};

// A process that has ended has these until it is reaped. Returns 1, or 0 if /proc does not show the process.
int cguards_read_signals(int32_t pid, struct cguards_signals *signals);

// Forks a process that blocks all signals, and only waits until `socket` is closed.
int32_t cguards_start_witness(const char *command_line, int *socket);

#endif
