// Everything after the fork is async-signal-safe (signal-safety(7)), because the command has threads.

#define _GNU_SOURCE
#include "CGuards.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static void close_all_but_input(void) {
#ifdef SYS_close_range
    if (syscall(SYS_close_range, 1u, ~0u, 0u) == 0) return;
#endif
    struct rlimit limit = {1024, 1024};
    getrlimit(RLIMIT_NOFILE, &limit);
    for (rlim_t descriptor = 1; descriptor < limit.rlim_cur && descriptor < 65536; descriptor++) close((int)descriptor);
}

// The arguments are adjacent in memory (execve(2)).
static void replace_command_line(const char *command_line) {
    char bytes[4096];
    size_t length = 0;
    int file = open("/proc/self/cmdline", O_RDONLY | O_CLOEXEC);
    for (ssize_t count; (count = read(file, bytes, sizeof bytes)) > 0;) length += (size_t)count;
    close(file);
    if (length > 0) {
        memset(program_invocation_name, 0, length);
        strncpy(program_invocation_name, command_line, length - 1);
    }
}

int32_t cguards_start_witness(const char *command_line, int *socket) {
    int own;
    if (cguards_socket_pair(socket, &own) != 0) return -1;
    pid_t pid = fork();
    if (pid != 0) {
        close(own);
        // The witness is ready before the first program starts.
        if (pid > 0) recv(*socket, &(char){0}, 1, 0);
        if (pid < 0) close(*socket);
        return pid;
    }
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    setsid();
    prctl(PR_SET_NAME, CGUARDS_WITNESS_NAME);
    replace_command_line(command_line);
    // A signal for the group of the command may have come before, and does not reach a program.
    while (sigtimedwait(&all, NULL, &(struct timespec){0}) > 0) {}
    dup2(own, 0);
    close_all_but_input();
    send(0, "", 1, MSG_NOSIGNAL);
    recv(0, &(char){0}, 1, 0);
    _exit(0);
}
