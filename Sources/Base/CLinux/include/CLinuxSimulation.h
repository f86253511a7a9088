#ifndef CLINUX_SIMULATION_H
#define CLINUX_SIMULATION_H

// On a thread that runs a simulation, the shims of CLinuxSystem.h call the simulation instead of the kernel.

#include <stdint.h>

// The arguments of each call are those of its shim, in their order.
enum __attribute__((enum_extensibility(closed))) clinux_call {
    CLINUX_CALL_POLL_CREATE,
    CLINUX_CALL_POLL_ADD,
    CLINUX_CALL_POLL_MODIFY,
    CLINUX_CALL_POLL_REMOVE,
    CLINUX_CALL_POLL_WAIT,
    CLINUX_CALL_COUNTER_CREATE,
    CLINUX_CALL_SIGNALS_CREATE,
    CLINUX_CALL_SIGNALS_NEXT,
    CLINUX_CALL_CLOCK,
    CLINUX_CALL_CLOCK_STEP,
    CLINUX_CALL_RANDOM,
    CLINUX_CALL_OPEN,
    CLINUX_CALL_MAKE_DIRECTORY,
    CLINUX_CALL_RENAME,
    CLINUX_CALL_UNLINK,
    CLINUX_CALL_READ_LINK,
    CLINUX_CALL_ALLOCATE,
    CLINUX_CALL_TRUNCATE,
    CLINUX_CALL_PREAD,
    CLINUX_CALL_FORGET,
    CLINUX_CALL_PWRITE,
    CLINUX_CALL_FILE_SIZE,
    CLINUX_CALL_FILE_MODE,
    CLINUX_CALL_FILE_STAMP,
    CLINUX_CALL_FLUSH,
    CLINUX_CALL_LOCK,
    CLINUX_CALL_FREE_BYTES,
    CLINUX_CALL_LIST_NEXT,
    CLINUX_CALL_SOCKET,
    CLINUX_CALL_BIND,
    CLINUX_CALL_LISTEN,
    CLINUX_CALL_CONNECT,
    CLINUX_CALL_ACCEPT,
    CLINUX_CALL_LOCAL_ADDRESS,
    CLINUX_CALL_PEER_ADDRESS,
    CLINUX_CALL_SET_OPTION,
    CLINUX_CALL_SOCKET_ERROR,
    CLINUX_CALL_RECEIVE,
    CLINUX_CALL_SEND,
    CLINUX_CALL_SHUTDOWN,
    CLINUX_CALL_RESOLVE,
    CLINUX_CALL_SPAWN,
    CLINUX_CALL_PID,
    CLINUX_CALL_THREAD_ID,
    CLINUX_CALL_PROCESSORS,
    CLINUX_CALL_THREAD_START,
    CLINUX_CALL_THREAD_JOIN,
    CLINUX_CALL_MEMORY_BYTES,
    CLINUX_CALL_RESIDENT_BYTES,
    CLINUX_CALL_COUNTER_RING,
    CLINUX_CALL_COUNTER_TAKE,
    CLINUX_CALL_SLEEP,
    CLINUX_CALL_CLOSE,
    CLINUX_CALL_READ,
    CLINUX_CALL_LIST_OPEN,
    CLINUX_CALL_HOST_NAME,
};

// Simulated descriptors have this bit, so that a thread outside the simulation cannot reach a real file with one.
enum { CLINUX_SIMULATED_DESCRIPTOR = 1 << 30 };

// Returns the result of the shim, or the negated errno.
typedef int64_t (*clinux_simulator)(void *context, enum clinux_call call, int64_t a, int64_t b, int64_t c, int64_t d);

// Applies to the calling thread. NULL ends the simulation.
void clinux_set_simulation(clinux_simulator simulator, void *context);
// NULL if the calling thread runs no simulation.
void *clinux_simulation_context(void);

#endif
