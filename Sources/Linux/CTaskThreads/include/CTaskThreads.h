#ifndef CTASKTHREADS_H
#define CTASKTHREADS_H

// See TaskThreads in LinuxSystem.

#include <stdint.h>

// Replaces the global executor of Swift. Returns 0 or an errno.
int ctaskthreads_start(void);
int ctaskthreads_are_running(void);
// Calls the function on one of the threads.
void ctaskthreads_call_after(int64_t nanoseconds, void *context, void (*function)(void *));

#endif
