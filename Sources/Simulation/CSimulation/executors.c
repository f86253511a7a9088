#include "CSimulation.h"

#include <pthread.h>
#include <stddef.h>

// The hooks of the Swift runtime (ConcurrencyHooks.def). Each gets the arguments of its function, and that function.
#define SWIFT __attribute__((swiftcall))
typedef SWIFT void (*enqueue)(void *job);
typedef SWIFT void (*enqueue_delayed)(unsigned long long delay, void *job);
typedef SWIFT void (*enqueue_due)(long long, long long, long long, long long, int clock, void *job);

extern SWIFT void (*swift_task_enqueueGlobal_hook)(void *, enqueue);
extern SWIFT void (*swift_task_enqueueMainExecutor_hook)(void *, enqueue);
extern SWIFT void (*swift_task_enqueueGlobalWithDelay_hook)(unsigned long long, void *, enqueue_delayed);
extern SWIFT void (*swift_task_enqueueGlobalWithDeadline_hook)(
    long long, long long, long long, long long, int, void *, enqueue_due);

static _Thread_local int escape;

static void note(int way) {
    if (escape == CSIMULATION_STAYED) escape = way;
}

static SWIFT void on_global(void *job, enqueue original) {
    note(CSIMULATION_GLOBAL_EXECUTOR);
    original(job);
}

static SWIFT void on_main(void *job, enqueue original) {
    note(CSIMULATION_MAIN_ACTOR);
    original(job);
}

static SWIFT void on_delay(unsigned long long delay, void *job, enqueue_delayed original) {
    note(CSIMULATION_REAL_TIMER);
    original(delay, job);
}

static SWIFT void on_deadline(
    long long seconds, long long nanoseconds, long long tolerance_seconds, long long tolerance_nanoseconds, int clock,
    void *job, enqueue_due original) {
    note(CSIMULATION_REAL_TIMER);
    original(seconds, nanoseconds, tolerance_seconds, tolerance_nanoseconds, clock, job);
}

// Hooks that another library has set stay.
static void set_hooks(void) {
    if (swift_task_enqueueGlobal_hook == NULL) swift_task_enqueueGlobal_hook = on_global;
    if (swift_task_enqueueMainExecutor_hook == NULL) swift_task_enqueueMainExecutor_hook = on_main;
    if (swift_task_enqueueGlobalWithDelay_hook == NULL) swift_task_enqueueGlobalWithDelay_hook = on_delay;
    if (swift_task_enqueueGlobalWithDeadline_hook == NULL) swift_task_enqueueGlobalWithDeadline_hook = on_deadline;
}

void csimulation_observe_executors(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, set_hooks);
}

int csimulation_take_escape(void) {
    int way = escape;
    escape = CSIMULATION_STAYED;
    return way;
}
