#ifndef CFAULTY_KERNEL_H
#define CFAULTY_KERNEL_H

// Injects clock and disk faults into the system calls of one process.
//
// A program that is linked with this module has clock_gettime, pwrite, fdatasync and so on of its own, which interpose
// those of the C library, also for code that knows nothing of it. They call the kernel. Only if the environment names
// a control file (the orders) do they change the results, according to its current contents. The parent process
// writes the orders, through the functions below; they outlive the process.

#include <stdint.h>

// The variable that names the control file. The process exits if the file is missing.
#define FAULTY_KERNEL_VARIABLE "CHAOS_FAULTY_KERNEL"

enum {
    FAULTY_DISK_WORKS,
    // Nothing can be written.
    FAULTY_DISK_FULL,
    // Nothing can be made durable.
    FAULTY_DISK_FAILS,
    // Flushes of large files are silently skipped. Small files hold the member's identity.
    FAULTY_DISK_FORGETS,
    // Flushes block while this lasts.
    FAULTY_DISK_STALLS,
};

// Bytes.
enum { FAULTY_LARGE_FILE = 1 << 16 };

// The kinds of results that can be falsified.
enum { FAULTY_TIME_OF_DAY, FAULTY_DISK, FAULTY_KINDS };

// Maps the control file, and creates it when it is missing; NULL with errno set.
void *faulty_kernel_orders(const char *path);

void faulty_kernel_release(void *orders);

// Nanoseconds that are added to the time of day. It never falls below that of 1970.
void faulty_kernel_set_wall_clock(void *orders, int64_t offset);

// By how many millionths the other clocks run too fast. Set it before the process starts: afterwards it would be a jump.
void faulty_kernel_set_drift(void *orders, int64_t millionths);

void faulty_kernel_set_disk(void *orders, int disk);

// The number of falsified results of a kind so far.
uint64_t faulty_kernel_lies(void *orders, int kind);

// Simulates a power failure: undoes, in the files of a directory, what was written through this module since their last
// flush. The process must have exited.
//
// Of the bytes of these writes the first `kept` thousandths stay, up to a sector, as if the disk had written that much. Names
// of files, their lengths where they were truncated or allocated, and writes before those are treated as durable: a real failure may
// be worse. Returns how many writes were lost, in part or whole, in files that were ever flushed; -1 with errno set.
int64_t faulty_kernel_lose(const char *path, const char *directory, int kept);

#endif
