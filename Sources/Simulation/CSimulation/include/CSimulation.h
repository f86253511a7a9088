#ifndef CSIMULATION_H
#define CSIMULATION_H

// A function with a stack of its own, which runs on the thread that resumes it until it suspends itself or returns.
struct csimulation_fiber;

// NULL if there is no memory.
struct csimulation_fiber *csimulation_fiber_create(void (*body)(void *), void *context);
// 1 if the function has returned.
int csimulation_fiber_resume(struct csimulation_fiber *fiber);
void csimulation_fiber_suspend(struct csimulation_fiber *fiber);
void csimulation_fiber_destroy(struct csimulation_fiber *fiber);

// Ways in which a task hands work to the executors of the Swift runtime.
enum { CSIMULATION_STAYED, CSIMULATION_GLOBAL_EXECUTOR, CSIMULATION_REAL_TIMER, CSIMULATION_MAIN_ACTOR };

// Starts to observe the runtime's executors. They work as before.
void csimulation_observe_executors(void);
// The first way that this thread has used since the last call.
int csimulation_take_escape(void);

#endif
