#define _GNU_SOURCE
#include "CLinux.h"

#include <arpa/nameser.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <resolv.h>
#include <stddef.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

int64_t clinux_send_datagram(const void *path, size_t path_length, const void *bytes, size_t count) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (path_length == 0 || path_length >= sizeof address.sun_path) {
        errno = ENAMETOOLONG;
        return -1;
    }
    memcpy(address.sun_path, path, path_length);
    // An abstract name has no terminating zero byte; a path has one.
    size_t length = offsetof(struct sockaddr_un, sun_path) + path_length + (address.sun_path[0] == 0 ? 0 : 1);
    int sender = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (sender < 0) return -1;
    int64_t sent = sendto(
        sender, bytes, count, MSG_DONTWAIT | MSG_NOSIGNAL, (const struct sockaddr *)&address, (socklen_t)length);
    int failure = errno;
    close(sender);
    errno = failure;
    return sent;
}

int clinux_query_services(const char *name, void *answer, int answer_max, const char **failure) {
    struct __res_state state;
    memset(&state, 0, sizeof state);
    if (res_ninit(&state) != 0) {
        *failure = "the resolver cannot be set up";
        return -1;
    }
    int length = res_nsearch(&state, name, ns_c_in, ns_t_srv, answer, answer_max);
    if (length < 0) *failure = hstrerror(state.res_h_errno);
    res_nclose(&state);
    return length > answer_max ? answer_max : length;
}
