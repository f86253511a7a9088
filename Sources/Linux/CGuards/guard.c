// The guard: a process with one thread, which is the parent and the subreaper of one program at a time.
//
// It runs before `main`, so each program that links this module can be its own guard, and the Swift runtime never starts in it.
// A fork of the command would be simpler, but would take time and memory in proportion to the command's.

#define _GNU_SOURCE
#include "family.h"

#include <CLinux.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

// The socket is the standard input. Higher descriptors that the command has inherited stay open for the programs.
enum { SOCKET = 0 };
// A list of children may omit one while others end, so a kill is repeated until none is left.
enum { KILL_INTERVAL_MILLISECONDS = 100 };

static pid_t command, command_group;
// Reports SIGCHLD.
static int child_events;

static struct state {
    // 0 after it has been reaped, when its ID may be reused.
    pid_t program;
    int has_family, is_killing, has_command;
    // See `kill_with_guard`.
    int pipe[2];
} state;

static void report(int events, int value, uint64_t handled) {
    send(SOCKET, &(struct cguards_report){events, value, handled}, sizeof(struct cguards_report), MSG_NOSIGNAL);
}

static void begin(void) {
    state = (struct state){.has_command = 1};
    if (child_events < 0 || cguards_adopt_orphans() != 0 || pipe2(state.pipe, O_CLOEXEC) != 0) {
        report(CGUARDS_READY, -errno, 0);
        _exit(1);
    }
    // On both ends, because the kernel may close them in any order.
    for (int i = 0; i < 2; i++) {
        if (fcntl(state.pipe[i], F_SETSIG, SIGKILL) == 0) fcntl(state.pipe[i], F_SETFL, O_ASYNC);
    }
    report(CGUARDS_READY, getpid(), 0);
}

// Makes the kernel kill a process, a group if `owner` is negative, or none if it is 0, when the guard ends. That still works if the
// command is killed together with the guard. The pipe has signal-driven I/O (fcntl(2)), and its only event is that an end is closed.
static void kill_with_guard(pid_t owner) {
    for (int i = 0; i < 2; i++) fcntl(state.pipe[i], F_SETOWN, owner);
}

// MARK: Requests

// Returns the path, the arguments, NULL, the variables, and NULL.
static char **split(char *strings, const struct cguards_request *request) {
    int count = 0;
    for (int i = 0; i < request->bytes; i++) count += strings[i] == 0;
    char **words = calloc(count + 2, sizeof *words);
    if (words == NULL) abort();
    for (int i = 0; i < count; i++, strings += strlen(strings) + 1) words[i + (i > request->argument_count)] = strings;
    return words;
}

// The program is in the group of the command, and the guard has been there until now, to pass that group on.
static void leave_shared_group(void) {
    // A parent in another group of the session would keep the shared group from being orphaned. Ctrl-Z would then stop a command
    // that has no shell to continue it.
    setsid();
    // The command takes it that the program has had what was typed.
    sigset_t pending;
    sigpending(&pending);
    if (sigismember(&pending, SIGINT)) kill(state.program, SIGINT);
    if (sigismember(&pending, SIGQUIT)) kill(state.program, SIGQUIT);
}

static void start(const struct cguards_request *request, const int *streams, int count) {
    char *strings = malloc((size_t)request->bytes);
    if (strings == NULL || !cguards_receive_bytes(SOCKET, strings, (size_t)request->bytes)) _exit(1);
    char **words = split(strings, request);
    // A SIGKILL for the group of the command must not reach the guard.
    if (!request->shares_group) setpgid(0, 0);
    pid_t pid = 0;
    char **variables = words + request->argument_count + 2;
    int failure = count < 3 ? EMFILE : clinux_spawn(&pid, words[0], words + 1, variables, streams, 3, NULL, !request->shares_group);
    if (failure == 0) {
        state.program = pid;
        state.has_family = 1;
        kill_with_guard(request->shares_group ? pid : -pid);
        if (request->shares_group) leave_shared_group();
    }
    report(CGUARDS_STARTED, failure == 0 ? pid : -failure, 0);
    free(words);
    free(strings);
}

static void pass_signal(const struct cguards_request *request) {
    int signal = request->signal;
    if (!state.has_family) return;
    if (!request->reaches_family) {
        if (state.program != 0 && !(request->spares_group && getpgid(state.program) == command_group)) kill(state.program, signal);
    } else if (signal == SIGKILL) {
        state.is_killing = 1;
    } else {
        cguards_signal_family(signal, command_group, request->spares_group);
        // A process may have started another just before it was stopped. And one that is stopped, for example because it read
        // from a terminal, handles no signal.
        if (signal != SIGCONT && !request->spares_group) cguards_signal_family(signal == SIGSTOP ? SIGSTOP : SIGCONT, command_group, 0);
    }
}

// If the released processes became children of the command, it could not tell them from those of a guard that was killed.
static _Noreturn void release(void) {
    kill_with_guard(0);
    report(CGUARDS_RELEASED, 0, 0);
    close(SOCKET);
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == command) {
        while (waitpid(-1, NULL, __WALL) > 0 || errno == EINTR) {}
    }
    _exit(0);
}

// The copy shares its pages with this guard, and needs no dynamic linking.
static void copy(int socket) {
    long pid = syscall(SYS_clone, CLONE_PARENT | SIGCHLD, 0, 0, 0, 0);
    if (pid < 0) send(socket, &(struct cguards_report){CGUARDS_READY, -errno, 0}, sizeof(struct cguards_report), MSG_NOSIGNAL);
    if (pid != 0) return;
    for (int i = 0; i < 2; i++) close(state.pipe[i]);
    dup2(socket, SOCKET);
    begin();
}

static void serve_request(void) {
    struct cguards_request request;
    int descriptors[3], count = cguards_receive_request(SOCKET, &request, descriptors);
    if (count < 0) {
        state.has_command = 0;
        state.is_killing = state.has_family;
        return;
    }
    if (request.kind == CGUARDS_START) start(&request, descriptors, count);
    if (request.kind == CGUARDS_SIGNAL) pass_signal(&request);
    if (request.kind == CGUARDS_RELEASE && state.has_family && !state.is_killing) release();
    if (request.kind == CGUARDS_COPY && count == 1) copy(descriptors[0]);
    while (count > 0) close(descriptors[--count]);
}

// MARK: Children

static void reap(void) {
    struct signalfd_siginfo event;
    if (read(child_events, &event, sizeof event) < 0 || !state.has_family) return;
    int events = 0, code = 0;
    uint64_t handled = UINT64_MAX;
    for (;;) {
        siginfo_t child = {0};
        if (waitid(P_ALL, 0, &child, WEXITED | WNOHANG | WNOWAIT | __WALL) != 0) {
            // Each descendant has a child of a subreaper among its ancestors.
            events |= CGUARDS_EMPTY;
            state.has_family = state.is_killing = 0;
            kill_with_guard(0);
        }
        if (child.si_pid == 0) break;
        if (child.si_pid == state.program) {
            struct cguards_signals signals;
            if (cguards_read_signals(state.program, &signals)) handled = signals.caught | signals.blocked;
            events |= CGUARDS_EXITED;
            code = child.si_code == CLD_EXITED ? child.si_status : 128 + child.si_status;
            state.program = 0;
        }
        waitpid(child.si_pid, NULL, __WALL);
    }
    if (events != 0) report(events, code, handled);
}

// glibc passes the arguments of main to each constructor. This one runs before those without a priority.
__attribute__((constructor(101))) static void become_guard(int count, char **arguments) {
    if (count != 1 || strcmp(arguments[0], CGUARDS_NAME) != 0) return;
    prctl(PR_SET_NAME, CGUARDS_NAME);
    command = getppid();
    command_group = getpgrp();
    // The reader of the command's output must not wait for the guard.
    close(STDOUT_FILENO);
    close(STDERR_FILENO);
    sigset_t children;
    sigemptyset(&children);
    sigaddset(&children, SIGCHLD);
    child_events = signalfd(-1, &children, SFD_CLOEXEC | SFD_NONBLOCK);
    if (!cguards_can_list()) {
        report(CGUARDS_READY, -EOPNOTSUPP, 0);
        _exit(1);
    }
    begin();
    while (state.has_command || state.has_family) {
        if (state.is_killing) cguards_signal_family(SIGKILL, command_group, 0);
        struct pollfd sources[] = {{child_events, POLLIN, 0}, {state.has_command ? SOCKET : -1, POLLIN, 0}};
        poll(sources, 2, state.is_killing ? KILL_INTERVAL_MILLISECONDS : -1);
        if (sources[0].revents != 0) reap();
        if (sources[1].revents != 0) serve_request();
    }
    _exit(0);
}

int32_t cguards_spawn(int socket) {
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    posix_spawn_file_actions_init(&actions);
    posix_spawnattr_init(&attributes);
    // For all its life. Only SIGKILL ends it before its family.
    sigset_t all;
    sigfillset(&all);
    posix_spawnattr_setsigmask(&attributes, &all);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
    pid_t pid = 0;
    int failure = posix_spawn_file_actions_adddup2(&actions, socket, SOCKET);
    // This path also works after the file was replaced.
    if (failure == 0) failure = posix_spawn(&pid, "/proc/self/exe", &actions, &attributes, (char *[]){CGUARDS_NAME, NULL}, environ);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    errno = failure;
    return failure == 0 ? pid : -1;
}
