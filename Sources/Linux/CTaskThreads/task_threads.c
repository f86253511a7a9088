#include "CTaskThreads.h"

#include <CLinux.h>
#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

// Of the Swift runtime (ConcurrencyHooks.def). The last argument of the hook is the function that it replaces.
#define SWIFT __attribute__((swiftcall))
extern SWIFT void (*swift_task_enqueueGlobal_hook)(void *, void *);
// Two null words are the global executor.
extern SWIFT void swift_job_run(void *job, void *executor, void *implementation);

// One is left while standard output, standard error and a DNS lookup block the others.
enum { FIRST_WORKERS = 4, WORKERS_MAX = 64 };
static const int64_t SECOND = 1000000000;
// How long a job waits for a busy worker before another one is woken. Most jobs take less time than waking a thread does.
static const int64_t WAIT_MAX = 2000000;

struct entry {
    int64_t due;
    void (*function)(void *);
    void *context;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t has_work = PTHREAD_COND_INITIALIZER;
// All jobs, as a binary heap by the time at which they are due.
static struct entry *heap;
static size_t count, capacity;
static int workers, idle_workers, busy_workers, is_waking, timer;

// It goes on while the machine is suspended, as a lease does.
static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_BOOTTIME, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static void push(struct entry entry) {
    if (count == capacity && !(heap = realloc(heap, (capacity = 2 * capacity + 64) * sizeof *heap))) abort();
    size_t place = count++;
    for (; place > 0 && heap[(place - 1) / 2].due > entry.due; place = (place - 1) / 2) heap[place] = heap[(place - 1) / 2];
    heap[place] = entry;
}

static struct entry pop(void) {
    struct entry first = heap[0], last = heap[--count];
    size_t place = 0;
    for (size_t child; (child = 2 * place + 1) < count; place = child) {
        if (child + 1 < count && heap[child + 1].due < heap[child].due) child++;
        if (last.due <= heap[child].due) break;
        heap[place] = heap[child];
    }
    heap[place] = last;
    return first;
}

// When the timer rings next.
static int64_t alarm_time = INT64_MAX;

// Wakes a worker for the first job if no busy one takes it in time. Sets the timer for that job, or for a look at whether it was taken.
static void schedule(void) {
    if (count == 0) return;
    int64_t time = now(), next = heap[0].due + (busy_workers > 0 && heap[0].due <= time ? WAIT_MAX : 0);
    if (next <= time) {
        if (idle_workers > 0 && !is_waking) {
            is_waking = 1;
            pthread_cond_signal(&has_work);
        }
        next = time + SECOND;
    }
    if (next >= alarm_time) return;
    alarm_time = next;
    timerfd_settime(timer, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = {next / SECOND, next % SECOND}}, NULL);
}

static void work(void *unused) {
    (void)unused;
    pthread_mutex_lock(&lock);
    for (;;) {
        idle_workers++;
        while (count == 0 || heap[0].due > now()) {
            pthread_cond_wait(&has_work, &lock);
            is_waking = 0;
        }
        idle_workers--;
        busy_workers++;
        struct entry job = pop();
        schedule();
        pthread_mutex_unlock(&lock);
        job.function(job.context);
        pthread_mutex_lock(&lock);
        busy_workers--;
    }
}

static int add_worker(void) {
    uint64_t thread;
    int error = clinux_thread_start(&thread, "holdfast-task", work, NULL);
    if (!error) workers++;
    return error;
}

static void keep_time(void *unused) {
    (void)unused;
    for (uint64_t rings;;) {
        if (read(timer, &rings, sizeof rings) < 0 && errno != EINTR) abort();
        pthread_mutex_lock(&lock);
        alarm_time = INT64_MAX;
        // All workers may be blocked, for example by a full pipe. If no thread can start, this is tried again.
        int is_stalled = count > 0 && idle_workers == 0 && heap[0].due <= now() - SECOND;
        schedule();
        pthread_mutex_unlock(&lock);
        if (is_stalled && workers < WORKERS_MAX) add_worker();
    }
}

void ctaskthreads_call_after(int64_t nanoseconds, void *context, void (*function)(void *)) {
    pthread_mutex_lock(&lock);
    push((struct entry){now() + nanoseconds, function, context});
    schedule();
    pthread_mutex_unlock(&lock);
}

static void run_job(void *job) { swift_job_run(job, NULL, NULL); }

static SWIFT void on_job(void *job, void *original) {
    (void)original;
    ctaskthreads_call_after(0, job, run_job);
}

int ctaskthreads_are_running(void) { return swift_task_enqueueGlobal_hook == on_job; }

int ctaskthreads_start(void) {
    if ((timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC)) < 0) return errno;
    uint64_t thread;
    int error = 0;
    while (!error && workers < FIRST_WORKERS) error = add_worker();
    if (error || (error = clinux_thread_start(&thread, "holdfast-timer", keep_time, NULL))) return error;
    swift_task_enqueueGlobal_hook = on_job;
    return 0;
}
