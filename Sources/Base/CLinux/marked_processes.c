// Finds what a program has started by a variable in the environment, which survives the end of a parent and a change of the group.
// Everything here is async-signal-safe (signal-safety(7)), because the guard runs it after fork in a process with threads.

#define _GNU_SOURCE
#include "CLinux.h"

#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { NAME_BYTES_MAX = 16, KILLED_AT_ONCE = 256, PASSES_MAX = 1000 };

static int has_mark(int proc, const char *name, const char *mark) {
    char path[NAME_BYTES_MAX + sizeof "/environ"], bytes[4096];
    strcat(strcpy(path, name), "/environ");
    int file = openat(proc, path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return 0;
    // The part of the mark that the current variable has still to match; NULL if it differs.
    const char *rest = mark;
    int is_found = 0;
    for (ssize_t count; !is_found && (count = read(file, bytes, sizeof bytes)) > 0;) {
        for (ssize_t i = 0; i < count && !is_found; i++) {
            rest = bytes[i] == 0 ? mark : rest != NULL && *rest == bytes[i] ? rest + 1 : NULL;
            is_found = rest != NULL && *rest == 0;
        }
    }
    close(file);
    return is_found;
}

// 0 for an entry of /proc that is not a process.
static int32_t pid_of(const char *name) {
    int32_t pid = 0;
    for (int i = 0; name[i] != 0; i++) {
        if (name[i] < '0' || name[i] > '9' || i >= 9) return 0;
        pid = pid * 10 + (name[i] - '0');
    }
    return pid;
}

static int contains(const int32_t *numbers, int count, int32_t number) {
    for (int i = 0; i < count; i++) {
        if (numbers[i] == number) return 1;
    }
    return 0;
}

int clinux_marked_processes(
    int32_t session, const char *mark, const int32_t *skipped, int skipped_count, int32_t *found, int found_max) {
    int proc = open("/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (proc < 0) return 0;
    _Alignas(struct dirent64) char entries[16384];
    int count = 0;
    for (long size; count < found_max && (size = syscall(SYS_getdents64, proc, entries, sizeof entries)) > 0;) {
        for (long at = 0; at < size && count < found_max;) {
            const struct dirent64 *entry = (const struct dirent64 *)(entries + at);
            at += entry->d_reclen;
            int32_t pid = pid_of(entry->d_name);
            if (pid == 0 || getsid(pid) != session || contains(skipped, skipped_count, getpgid(pid))) continue;
            if (has_mark(proc, entry->d_name, mark)) found[count++] = pid;
        }
    }
    close(proc);
    return count;
}

static void close_all_but_input(void) {
#ifdef SYS_close_range
    if (syscall(SYS_close_range, 1u, ~0u, 0u) == 0) return;
#endif
    struct rlimit limit = {1024, 1024};
    getrlimit(RLIMIT_NOFILE, &limit);
    for (rlim_t descriptor = 1; descriptor < limit.rlim_cur && descriptor < 65536; descriptor++) close((int)descriptor);
}

int32_t clinux_start_guard(int reader, const char *mark) {
    pid_t session = getsid(0), pid = fork();
    if (pid != 0) return pid;
    // Nothing that ends the command, or its group, may end the guard too.
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    setsid();
    prctl(PR_SET_NAME, "program-guard");
    dup2(reader, 0);
    close_all_but_input();
    fcntl(0, F_SETFL, 0);
    char byte;
    while (read(0, &byte, 1) > 0) {}
    // A process may start another just before it is killed.
    int32_t found[KILLED_AT_ONCE];
    for (int pass = 0, count; pass < PASSES_MAX; pass++) {
        if ((count = clinux_marked_processes(session, mark, NULL, 0, found, KILLED_AT_ONCE)) == 0) break;
        while (count > 0) kill(found[--count], SIGKILL);
        nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
    }
    _exit(0);
}
