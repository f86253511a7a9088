#include "simulation.h"

#include <errno.h>

_Thread_local clinux_simulator clinux_thread_simulator;
static _Thread_local void *thread_context;

void clinux_set_simulation(clinux_simulator simulator, void *context) {
    clinux_thread_simulator = simulator;
    thread_context = context;
}

void *clinux_simulation_context(void) { return thread_context; }

int64_t clinux_simulate(enum clinux_call call, int64_t a, int64_t b, int64_t c, int64_t d) {
    int64_t result = clinux_thread_simulator(thread_context, call, a, b, c, d);
    if (result >= 0) return result;
    errno = (int)-result;
    return -1;
}
