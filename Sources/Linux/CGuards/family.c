// Follows the kernel's lists of children (proc_tid_children(5)), so the time does not depend on the other processes of the host.

#define _GNU_SOURCE
#include "family.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

int cguards_adopt_orphans(void) {
    // If our parent has ignored SIGCHLD, the kernel would not report the end of a child.
    signal(SIGCHLD, SIG_DFL);
    return prctl(PR_SET_CHILD_SUBREAPER, 1);
}

struct list {
    struct cguards_process *items;
    int count, capacity;
};

static void append(struct list *list, struct cguards_process process) {
    if (list->count == list->capacity) {
        list->capacity = 2 * list->capacity + 16;
        if (!(list->items = reallocarray(list->items, list->capacity, sizeof process))) abort();
    }
    list->items[list->count++] = process;
}

// Each thread has its own children.
static void append_children(struct list *list, int32_t pid, int position) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/task", pid);
    DIR *threads = opendir(path);
    if (threads == NULL) return;
    for (struct dirent *thread; (thread = readdir(threads)) != NULL;) {
        if (thread->d_name[0] == '.') continue;
        snprintf(path, sizeof path, "/proc/%d/task/%d/children", pid, atoi(thread->d_name));
        FILE *children = fopen(path, "re");
        if (children == NULL) continue;
        for (int32_t child; fscanf(children, "%d", &child) == 1;) append(list, (struct cguards_process){child, position});
        fclose(children);
    }
    closedir(threads);
}

int cguards_can_list(void) {
    char own[16] = "";
    return readlink("/proc/self", own, sizeof own - 1) > 0 && atoi(own) == getpid() &&
           access("/proc/thread-self/children", R_OK) == 0;
}

int cguards_list(int32_t root, int is_recursive, struct cguards_process **found) {
    struct list list = {0};
    append_children(&list, root, -1);
    for (int i = 0; is_recursive && i < list.count; i++) append_children(&list, list.items[i].pid, i);
    *found = list.items;
    return list.count;
}

static int has_name(int32_t pid, const char *line) {
    char path[32], name[32] = "";
    snprintf(path, sizeof path, "/proc/%d/comm", pid);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return 0;
    ssize_t count = read(file, name, sizeof name - 1);
    close(file);
    return count > 0 && strcmp(name, line) == 0;
}

int cguards_is_guard(int32_t pid) { return has_name(pid, CGUARDS_NAME "\n"); }

int cguards_read_signals(int32_t pid, struct cguards_signals *signals) {
    char path[32], line[256];
    snprintf(path, sizeof path, "/proc/%d/status", pid);
    FILE *status = fopen(path, "re");
    if (status == NULL) return 0;
    int found = 0;
    while (found < 3 && fgets(line, sizeof line, status) != NULL) {
        if (line[0] != 'S') continue;
        found += sscanf(line, "ShdPnd: %" SCNx64, &signals->pending) == 1;
        found += sscanf(line, "SigBlk: %" SCNx64, &signals->blocked) == 1;
        found += sscanf(line, "SigCgt: %" SCNx64, &signals->caught) == 1;
    }
    fclose(status);
    return found == 3;
}

struct receiver {
    int32_t group;
    int is_spared;
};

// Whether one of the first `count` receivers is in the group, and is spared or not.
static int has_member(const struct receiver *receivers, int count, int32_t group, int is_spared) {
    for (int i = 0; i < count; i++) {
        if (receivers[i].group == group && receivers[i].is_spared == is_spared) return 1;
    }
    return 0;
}

void cguards_signal_family(int signal, int32_t shared_group, int spares_group) {
    struct cguards_process *family;
    int count = cguards_list(getpid(), 1, &family);
    struct receiver *receivers = calloc(count + 1, sizeof *receivers);
    if (receivers == NULL) abort();
    // The names are read after the lists: a guard has its name before it has a child.
    int can_be_handled = signal != SIGKILL && signal != SIGSTOP && signal != SIGCONT;
    for (int i = 0; i < count; i++) {
        int32_t pid = family[i].pid, parent = family[i].parent;
        receivers[i].group = getpgid(pid);
        receivers[i].is_spared = can_be_handled && ((parent >= 0 && receivers[parent].is_spared) || cguards_is_guard(pid) ||
                                                    has_name(pid, CGUARDS_WITNESS_NAME "\n"));
    }
    // Parents first: a shell that sees its child end before it gets the signal runs its next command.
    for (int i = 0; i < count; i++) {
        int32_t group = receivers[i].group;
        if (group < 0 || receivers[i].is_spared || (spares_group && group == shared_group)) continue;
        if (group <= 1 || group == shared_group || group == getpgrp() || has_member(receivers, count, group, 1)) {
            kill(family[i].pid, signal);
        } else if (!has_member(receivers, i, group, 0)) {
            // This also reaches the processes that were started after the lists were read.
            kill(-group, signal);
        }
    }
    free(receivers);
    free(family);
}
