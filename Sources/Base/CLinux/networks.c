#define _GNU_SOURCE
#include "CLinux.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <sched.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

int clinux_network(void) { return open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC); }

int clinux_leave_network(void) { return unshare(CLONE_NEWNET); }

int clinux_enter_network(int descriptor) { return setns(descriptor, CLONE_NEWNET); }

int clinux_open_tunnel(const char *name) {
    int descriptor = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (descriptor < 0) return -1;
    struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    strncpy(request.ifr_name, name, IFNAMSIZ - 1);
    if (ioctl(descriptor, TUNSETIFF, &request) == 0) return descriptor;
    int failure = errno;
    close(descriptor);
    errno = failure;
    return -1;
}

static int set_address(int socket, struct ifreq *request, unsigned long what, uint32_t address) {
    struct sockaddr_in value = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(address)};
    memcpy(&request->ifr_addr, &value, sizeof value);
    return ioctl(socket, what, request);
}

int clinux_limit_packets(const char *name, int bytes) {
    int descriptor = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0) return -1;
    struct ifreq request = {.ifr_mtu = bytes};
    strncpy(request.ifr_name, name, IFNAMSIZ - 1);
    int result = ioctl(descriptor, SIOCSIFMTU, &request);
    int failure = errno;
    close(descriptor);
    errno = failure;
    return result;
}

int clinux_raise_interface(const char *name, uint32_t address, uint32_t mask) {
    int descriptor = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0) return -1;
    struct ifreq request = {0};
    strncpy(request.ifr_name, name, IFNAMSIZ - 1);
    int result = 0;
    if (address != 0) result = set_address(descriptor, &request, SIOCSIFADDR, address);
    if (result == 0 && address != 0) result = set_address(descriptor, &request, SIOCSIFNETMASK, mask);
    if (result == 0) {
        request.ifr_flags = IFF_UP | IFF_RUNNING;
        result = ioctl(descriptor, SIOCSIFFLAGS, &request);
    }
    int failure = errno;
    close(descriptor);
    errno = failure;
    return result;
}

int64_t clinux_write(int descriptor, const void *bytes, size_t count) { return write(descriptor, bytes, count); }
