#ifndef CLINUX_PRIVATE_SIMULATION_H
#define CLINUX_PRIVATE_SIMULATION_H

#include "CLinux.h"

extern _Thread_local __attribute__((visibility("hidden"))) clinux_simulator clinux_thread_simulator;

static inline int clinux_is_simulated(void) { return __builtin_expect(clinux_thread_simulator != NULL, 0); }

// Returns -1 and sets errno if the call fails.
int64_t clinux_simulate(enum clinux_call call, int64_t a, int64_t b, int64_t c, int64_t d);

// The first statement of a shim.
#define SIMULATED(call, a, b, c, d) \
    if (clinux_is_simulated())      \
    return clinux_simulate(CLINUX_CALL_##call, (int64_t)(a), (int64_t)(b), (int64_t)(c), (int64_t)(d))

#endif
