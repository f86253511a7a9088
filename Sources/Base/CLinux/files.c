#define _GNU_SOURCE
#include "CLinux.h"
#include "simulation.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

int clinux_at_working_directory(void) { return AT_FDCWD; }

int clinux_open(int directory, const char *path, int how, int direct) {
    SIMULATED(OPEN, directory, path, how, 0);
    static const int flags[] = {
        [CLINUX_OPEN_READ] = O_RDONLY | O_NOFOLLOW,
        [CLINUX_OPEN_READ_WRITE] = O_RDWR | O_NOFOLLOW,
        [CLINUX_OPEN_CREATE_NEW] = O_RDWR | O_CREAT | O_EXCL | O_NOFOLLOW,
        [CLINUX_OPEN_CREATE] = O_RDWR | O_CREAT | O_NOFOLLOW,
        // A data directory may be a symbolic link to another disk.
        [CLINUX_OPEN_DIRECTORY] = O_RDONLY | O_DIRECTORY,
        [CLINUX_OPEN_APPEND] = O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW,
        [CLINUX_OPEN_FOLLOWING] = O_RDONLY,
        [CLINUX_OPEN_FOLLOWING_AT_ONCE] = O_RDONLY | O_NONBLOCK,
    };
    return openat(directory, path, flags[how] | O_CLOEXEC | (direct ? O_DIRECT : 0), 0600);
}

int clinux_close(int descriptor) {
    if (descriptor & CLINUX_SIMULATED_DESCRIPTOR) SIMULATED(CLOSE, descriptor, 0, 0, 0);
    return close(descriptor);
}

int clinux_make_directory(int directory, const char *path) {
    SIMULATED(MAKE_DIRECTORY, directory, path, 0, 0);
    return mkdirat(directory, path, 0700);
}

int clinux_rename(int directory, const char *from, const char *to) {
    SIMULATED(RENAME, directory, from, to, 0);
    return renameat(directory, from, directory, to);
}

int clinux_unlink(int directory, const char *name, int is_directory) {
    SIMULATED(UNLINK, directory, name, is_directory, 0);
    return unlinkat(directory, name, is_directory ? AT_REMOVEDIR : 0);
}

int64_t clinux_read_link(int directory, const char *name, void *target, size_t count) {
    SIMULATED(READ_LINK, 0, 0, 0, 0);
    return readlinkat(directory, name, target, count);
}

int clinux_allocate(int descriptor, int64_t offset, int64_t length) {
    SIMULATED(ALLOCATE, descriptor, offset, length, 0);
    return fallocate(descriptor, 0, offset, length);
}

int clinux_truncate(int descriptor, int64_t length) {
    SIMULATED(TRUNCATE, descriptor, length, 0, 0);
    return ftruncate(descriptor, length);
}

int64_t clinux_pread(int descriptor, void *bytes, size_t count, int64_t offset) {
    SIMULATED(PREAD, descriptor, bytes, count, offset);
    return pread(descriptor, bytes, count, offset);
}

int clinux_forget(int descriptor, int64_t offset, int64_t length) {
    SIMULATED(FORGET, 0, 0, 0, 0);
    // Returns the errno instead of setting it.
    int failure = posix_fadvise(descriptor, offset, length, POSIX_FADV_DONTNEED);
    if (failure != 0) errno = failure;
    return failure == 0 ? 0 : -1;
}

int clinux_write_back(int descriptor) {
    if (clinux_is_simulated()) return 0;
    return sync_file_range(descriptor, 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE);
}

int64_t clinux_pwrite(int descriptor, const void *bytes, size_t count, int64_t offset) {
    SIMULATED(PWRITE, descriptor, bytes, count, offset);
    return pwrite(descriptor, bytes, count, offset);
}

int64_t clinux_file_size(int descriptor) {
    SIMULATED(FILE_SIZE, descriptor, 0, 0, 0);
    struct stat status;
    return fstat(descriptor, &status) == 0 ? (int64_t)status.st_size : -1;
}

int clinux_file_mode(int descriptor) {
    SIMULATED(FILE_MODE, descriptor, 0, 0, 0);
    struct stat status;
    return fstat(descriptor, &status) == 0 ? (int)(status.st_mode & 07777) : -1;
}

int clinux_file_stamp(const char *path, struct clinux_stamp *stamp) {
    SIMULATED(FILE_STAMP, path, stamp, 0, 0);
    struct stat status;
    if (stat(path, &status) != 0) return -1;
    stamp->device = status.st_dev;
    stamp->file = status.st_ino;
    stamp->bytes = (uint64_t)status.st_size;
    stamp->nanoseconds = (uint64_t)status.st_ctim.tv_sec * 1000000000 + (uint64_t)status.st_ctim.tv_nsec;
    return 0;
}

int clinux_fsync(int descriptor) {
    SIMULATED(FLUSH, descriptor, 0, 0, 0);
    return fsync(descriptor);
}

int clinux_fdatasync(int descriptor) {
    SIMULATED(FLUSH, descriptor, 0, 0, 0);
    return fdatasync(descriptor);
}

int clinux_lock_shared(int descriptor) {
    SIMULATED(LOCK, descriptor, LOCK_SH, 0, 0);
    return flock(descriptor, LOCK_SH | LOCK_NB);
}

int clinux_lock_exclusive(int descriptor) {
    SIMULATED(LOCK, descriptor, LOCK_EX, 0, 0);
    return flock(descriptor, LOCK_EX | LOCK_NB);
}

int clinux_unlock(int descriptor) {
    SIMULATED(LOCK, descriptor, LOCK_UN, 0, 0);
    return flock(descriptor, LOCK_UN);
}

int64_t clinux_file_system_free(int descriptor) {
    SIMULATED(FREE_BYTES, descriptor, 0, 0, 0);
    struct statvfs status;
    return fstatvfs(descriptor, &status) == 0 ? (int64_t)status.f_bavail * (int64_t)status.f_frsize : -1;
}

void *clinux_directory_open(int descriptor) {
    if (clinux_is_simulated()) {
        int64_t listing = clinux_simulate(CLINUX_CALL_LIST_OPEN, descriptor, 0, 0, 0);
        return listing < 0 ? NULL : (void *)listing;
    }
    // A descriptor of its own: fdopendir takes it over, and duplicates would share one reading position.
    int own = openat(descriptor, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (own < 0) return NULL;
    DIR *directory = fdopendir(own);
    if (directory == NULL) {
        int failure = errno;
        close(own);
        errno = failure;
    }
    return directory;
}

int clinux_directory_next(void *directory, const char **name, int *kind, int64_t *size) {
    SIMULATED(LIST_NEXT, directory, name, kind, size);
    for (;;) {
        errno = 0;
        struct dirent *item = readdir(directory);
        if (item == NULL) return errno == 0 ? 0 : -1;
        if (strcmp(item->d_name, ".") == 0 || strcmp(item->d_name, "..") == 0) continue;
        struct stat status;
        if (fstatat(dirfd(directory), item->d_name, &status, AT_SYMLINK_NOFOLLOW) != 0) {
            if (errno == ENOENT) continue; // deleted since it was read
            return -1;
        }
        *name = item->d_name;
        *kind = S_ISREG(status.st_mode)   ? CLINUX_KIND_FILE
                : S_ISDIR(status.st_mode) ? CLINUX_KIND_DIRECTORY
                                          : CLINUX_KIND_OTHER;
        *size = status.st_size;
        return 1;
    }
}

void clinux_directory_close(void *directory) {
    if (clinux_is_simulated()) {
        clinux_close((int)(int64_t)directory);
    } else {
        closedir(directory);
    }
}
