#define _GNU_SOURCE
#include "family.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { DESCRIPTORS_MAX = 3 };

union control {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(DESCRIPTORS_MAX * sizeof(int))];
};

int cguards_socket_pair(int *first, int *second) {
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return -1;
    *first = ends[0];
    *second = ends[1];
    return 0;
}

int cguards_send(int socket, struct cguards_request request, const int *descriptors, int count, const void *bytes) {
    struct iovec parts[] = {{&request, sizeof request}, {(void *)bytes, (size_t)request.bytes}};
    struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};
    union control control = {.bytes = {0}};
    if (count > 0) {
        control.header = (struct cmsghdr){CMSG_LEN(count * sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
        memcpy(CMSG_DATA(&control.header), descriptors, count * sizeof(int));
        message.msg_control = &control;
        message.msg_controllen = CMSG_SPACE(count * sizeof(int));
    }
    // A stop of this process ends a call that waits for room.
    while (parts[0].iov_len + parts[1].iov_len > 0) {
        ssize_t sent = TEMP_FAILURE_RETRY(sendmsg(socket, &message, MSG_NOSIGNAL));
        if (sent < 0) return -1;
        message.msg_controllen = 0;
        for (int i = 0; i < 2 && sent > 0; i++) {
            size_t done = (size_t)sent < parts[i].iov_len ? (size_t)sent : parts[i].iov_len;
            parts[i] = (struct iovec){(char *)parts[i].iov_base + done, parts[i].iov_len - done};
            sent -= (ssize_t)done;
        }
    }
    return 0;
}

int cguards_receive_bytes(int socket, void *bytes, size_t count) {
    for (size_t done = 0; done < count;) {
        ssize_t received = TEMP_FAILURE_RETRY(recv(socket, (char *)bytes + done, count - done, 0));
        if (received <= 0) return 0;
        done += (size_t)received;
    }
    return 1;
}

int cguards_receive(int socket, struct cguards_report *report) {
    return cguards_receive_bytes(socket, report, sizeof *report);
}

int cguards_receive_request(int socket, struct cguards_request *request, int descriptors[DESCRIPTORS_MAX]) {
    union control control = {.bytes = {0}};
    struct msghdr message = {
        .msg_iov = &(struct iovec){request, sizeof *request},
        .msg_iovlen = 1,
        .msg_control = &control,
        .msg_controllen = sizeof control};
    ssize_t received = TEMP_FAILURE_RETRY(recvmsg(socket, &message, MSG_CMSG_CLOEXEC));
    if (received <= 0 || !cguards_receive_bytes(socket, (char *)request + received, sizeof *request - received)) return -1;
    if (message.msg_controllen == 0) return 0;
    size_t bytes = control.header.cmsg_len - CMSG_LEN(0);
    if (bytes > DESCRIPTORS_MAX * sizeof(int)) return -1;
    memcpy(descriptors, CMSG_DATA(&control.header), bytes);
    return (int)(bytes / sizeof(int));
}
