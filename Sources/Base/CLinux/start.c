#define _GNU_SOURCE
#include "CLinux.h"

#include <unistd.h>

static char **arguments;

// glibc passes the arguments of main to each constructor (csu/libc-start.c, elf/dl-init.c).
__attribute__((constructor)) static void keep_arguments(int count, char **given) {
    (void)count;
    arguments = given;
}

char *const *clinux_arguments(void) { return arguments; }

char *const *clinux_variables(void) { return environ; }
