// Finds what a program has started: by its parents, and by a variable in the environment, which survives the end of a parent.
// Everything here is async-signal-safe (signal-safety(7)), because the guard runs it after fork in a process with threads.

#define _GNU_SOURCE
#include "CLinux.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

// PROCESSES_MAX is the kernel's PID_MAX_LIMIT. Only the pages that are used take memory.
enum { NAME_BYTES_MAX = 16, PROCESSES_MAX = 4 * 1024 * 1024, PASSES_MAX = 1000 };
// PF_FORKNOEXEC of linux/sched.h.
enum { FORKED_WITHOUT_EXEC = 0x40 };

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

static const char guard_name[] = "program-guard";

int clinux_keeps_other_session(const char *parent_name, const char *child_name, int is_fork) {
    if (is_fork && strcmp(child_name, guard_name) != 0) return 1;
    static const char *const wrappers[] = {
        "su", "runuser", "sudo", "doas", "script", "setsid", "dumb-init", "bwrap", "sshpass", "expect"};
    for (size_t i = 0; i < sizeof wrappers / sizeof wrappers[0]; i++) {
        if (strcmp(parent_name, wrappers[i]) == 0) return 1;
    }
    return 0;
}

// MARK: The guard

// What the guard knows about a process ID, which is also the ID of a group and of a session.
struct process {
    int32_t parent, group, session;
    char name[NAME_BYTES_MAX], is_fork, is_zombie, is_doomed, is_doomed_group, is_doomed_session;
};

struct table {
    struct process by_pid[PROCESSES_MAX + 1];
    int32_t running[PROCESSES_MAX];
    int count;
};

static int32_t next_number(const char **text) {
    int32_t number = 0;
    for (; **text >= '0' && **text <= '9'; ++*text) number = number * 10 + (**text - '0');
    if (**text == ' ') ++*text;
    return number <= PROCESSES_MAX ? number : 0;
}

// Reads `PID (NAME) STATE PARENT GROUP SESSION TERMINAL FOREGROUND FLAGS` (proc_pid_stat(5)). Returns 0 if the process is gone.
static int read_process(int proc, const char *name, struct process *process) {
    char path[NAME_BYTES_MAX + sizeof "/stat"], line[256] = "";
    int file = openat(proc, strcat(strcpy(path, name), "/stat"), O_RDONLY | O_CLOEXEC);
    if (file < 0) return 0;
    ssize_t count = read(file, line, sizeof line - 1);
    close(file);
    char *start = strchr(line, '('), *end = strrchr(line, ')');
    if (start == NULL || end == NULL || end + 4 >= line + count) return 0;
    *end = 0;
    const char *numbers = end + 4;
    strncpy(process->name, start + 1, sizeof process->name - 1);
    process->parent = next_number(&numbers);
    process->group = next_number(&numbers);
    process->session = next_number(&numbers);
    for (int spaces = 0; spaces < 2 && *numbers != 0; numbers++) spaces += *numbers == ' ';
    uint32_t flags = 0;
    for (; *numbers >= '0' && *numbers <= '9'; numbers++) flags = flags * 10 + (uint32_t)(*numbers - '0');
    process->is_fork = (flags & FORKED_WITHOUT_EXEC) != 0;
    process->is_zombie = end[2] == 'Z';
    return 1;
}

static void read_processes(struct table *table, int32_t session, const char *mark) {
    table->count = 0;
    int proc = open("/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    _Alignas(struct dirent64) char entries[16384];
    for (long size; (size = syscall(SYS_getdents64, proc, entries, sizeof entries)) > 0;) {
        for (long at = 0; at < size;) {
            const struct dirent64 *entry = (const struct dirent64 *)(entries + at);
            at += entry->d_reclen;
            int32_t pid = pid_of(entry->d_name);
            if (pid == 0 || pid > PROCESSES_MAX || table->count == PROCESSES_MAX) continue;
            struct process *process = &table->by_pid[pid];
            if (!read_process(proc, entry->d_name, process)) continue;
            table->running[table->count++] = pid;
            if (process->session == session && has_mark(proc, entry->d_name, mark)) process->is_doomed = 1;
        }
    }
    close(proc);
}

// Extends the doomed processes by their children, groups and sessions, and kills them. Returns how many it could signal.
static int kill_doomed(struct table *table, int32_t spared_group, int32_t spared_session) {
    for (int has_grown = 1; has_grown;) {
        has_grown = 0;
        for (int i = 0; i < table->count; i++) {
            struct process *process = &table->by_pid[table->running[i]];
            struct process *parent = &table->by_pid[process->parent], *group = &table->by_pid[process->group];
            struct process *session = &table->by_pid[process->session];
            int is_child = parent->is_doomed && (parent->session == process->session ||
                                                 clinux_keeps_other_session(parent->name, process->name, process->is_fork));
            if (!process->is_doomed && (is_child || group->is_doomed_group || session->is_doomed_session)) {
                has_grown = process->is_doomed = 1;
            }
            if (process->is_doomed && process->session != 0 && process->session != spared_session) {
                if (!session->is_doomed_session) has_grown = session->is_doomed_session = 1;
            }
            if (process->is_doomed && process->group != 0 && process->group != spared_group && !group->is_doomed_group) {
                has_grown = group->is_doomed_group = 1;
            }
        }
    }
    int killed = 0;
    for (int i = 0; i < table->count; i++) {
        // A process whose first thread has ended looks like a zombie, while its other threads run.
        const struct process *process = &table->by_pid[table->running[i]];
        if (process->is_doomed) killed += kill(table->running[i], SIGKILL) == 0 && !process->is_zombie;
    }
    return killed;
}

// The process that the descriptor kills, or the negated group; 0 if there is none.
static int32_t owner_of(int descriptor) {
    struct f_owner_ex owner;
    if (fcntl(descriptor, F_GETOWN_EX, &owner) != 0 || owner.pid > PROCESSES_MAX) return 0;
    return owner.type == F_OWNER_PGRP ? -owner.pid : owner.pid;
}

union two_descriptors {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(2 * sizeof(int))];
};

int clinux_send_to_guard(int socket, int first, int second) {
    union two_descriptors control = {.header = {CMSG_LEN(2 * sizeof(int)), SOL_SOCKET, SCM_RIGHTS}};
    memcpy(CMSG_DATA(&control.header), (int[]){first, second}, 2 * sizeof(int));
    struct msghdr message = {
        .msg_iov = &(struct iovec){"", 1}, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
    return (int)sendmsg(socket, &message, MSG_DONTWAIT | MSG_NOSIGNAL);
}

// Keeps the descriptors that arrive, until the other end is closed. Returns a bound for their numbers.
static int collect_descriptors(void) {
    for (int end = 1, until_sweep = 0;; until_sweep--) {
        char byte;
        union two_descriptors control = {0};
        struct msghdr message = {
            .msg_iov = &(struct iovec){&byte, 1}, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
        if (recvmsg(0, &message, 0) <= 0) return end;
        int received[2];
        memcpy(received, CMSG_DATA(&control.header), sizeof received);
        for (int i = 0; i < 2; i++) end = received[i] >= end ? received[i] + 1 : end;
        if (until_sweep > 0) continue;
        until_sweep = 16 + end / 16;
        for (int descriptor = 1; descriptor < end; descriptor++) {
            if (owner_of(descriptor) == 0) close(descriptor);
        }
    }
}

static void close_all_but_input(void) {
#ifdef SYS_close_range
    if (syscall(SYS_close_range, 1u, ~0u, 0u) == 0) return;
#endif
    struct rlimit limit = {1024, 1024};
    getrlimit(RLIMIT_NOFILE, &limit);
    for (rlim_t descriptor = 1; descriptor < limit.rlim_cur && descriptor < 65536; descriptor++) close((int)descriptor);
}

// Also its command line, or `pkill -f` for the command would kill the guard too. The arguments are adjacent in memory (execve(2)).
static void rename_this_process(const char *name, const char *command_line) {
    prctl(PR_SET_NAME, name);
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

static _Noreturn void guard(int32_t session, int32_t group, const char *mark) {
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) setrlimit(RLIMIT_NOFILE, &(struct rlimit){limit.rlim_max, limit.rlim_max});
    int end = collect_descriptors();
    struct table *table =
        mmap(NULL, sizeof *table, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (table == MAP_FAILED) _exit(1);
    for (int descriptor = 1; descriptor < end; descriptor++) {
        int32_t owner = owner_of(descriptor);
        if (owner > 0) table->by_pid[owner].is_doomed = 1;
        if (owner < 0) table->by_pid[-owner].is_doomed_group = 1;
    }
    // A process may start another just before it is killed.
    for (int pass = 0; pass < PASSES_MAX; pass++) {
        read_processes(table, session, mark);
        if (kill_doomed(table, group, session) == 0) break;
        nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
    }
    _exit(0);
}

// Returns like fork. The child has no descriptor but its input, which is the other end of `socket`.
static int32_t fork_bystander(const char *name, const char *command_line, int *socket) {
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) return -1;
    pid_t pid = fork();
    if (pid != 0) {
        close(ends[0]);
        // The child is in its own session before the first program starts.
        if (pid > 0) recv(ends[1], &(char){0}, 1, 0);
        if (pid < 0) close(ends[1]);
        *socket = ends[1];
        return pid;
    }
    // Nothing that ends the command, or its group, may end the child too.
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    setsid();
    rename_this_process(name, command_line);
    dup2(ends[0], 0);
    close_all_but_input();
    send(0, "", 1, MSG_NOSIGNAL);
    return 0;
}

int32_t clinux_start_guard(const char *mark, int *socket) {
    pid_t session = getsid(0), group = getpgrp(), pid = fork_bystander(guard_name, guard_name, socket);
    if (pid == 0) guard(session, group, mark);
    return pid;
}

int32_t clinux_start_witness(const char *command_line, int *socket) {
    pid_t pid = fork_bystander("signal-witness", command_line, socket);
    if (pid != 0) return pid;
    recv(0, &(char){0}, 1, 0);
    _exit(0);
}
