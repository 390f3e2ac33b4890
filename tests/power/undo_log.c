/* Preloaded into a process, keeps an undo log of what it has written and not flushed.
 *
 * Before a database, its log or a segment changes, the old bytes are appended to FILE.undo.
 * A flush deletes that. cuts.py applies it.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(name) *)dlsym(RTLD_NEXT, #name))
#define SUFFIX ".undo"

struct record {
    int64_t size, offset, length;
    char bytes[];
};

/* Whether a file has an undo log, whose name is then in `path`. */
static int find_log(int file, char path[PATH_MAX]) {
    char link[32];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, PATH_MAX - sizeof SUFFIX);
    if (length < 0) return 0;
    strcpy(path + length, SUFFIX);
    return strstr(path, ".db" SUFFIX) || strstr(path, ".db-history" SUFFIX) ||
           strstr(path, "-wal" SUFFIX) || strstr(path, ".db-segments/");
}

static void keep(int file, int64_t offset, int64_t length) {
    char path[PATH_MAX];
    struct stat status;
    if (!find_log(file, path) || fstat(file, &status)) return;
    if (length > status.st_size) length = status.st_size;
    struct record *old = malloc(sizeof *old + length);
    old->size = status.st_size;
    old->offset = offset;
    old->length = pread(file, old->bytes, length, offset);
    ssize_t total = sizeof *old + old->length;
    int log = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (old->length < 0 || write(log, old, total) != total) abort();
    close(log);
    free(old);
}

static int flushed(int file, int result) {
    char path[PATH_MAX];
    if (result == 0 && find_log(file, path)) REAL(unlink)(path);
    return result;
}

ssize_t pwrite64(int file, const void *bytes, size_t length, off64_t offset) {
    keep(file, offset, length);
    return REAL(pwrite64)(file, bytes, length, offset);
}

int ftruncate64(int file, off64_t size) {
    keep(file, size, INT64_MAX);
    return REAL(ftruncate64)(file, size);
}

int fsync(int file) { return flushed(file, REAL(fsync)(file)); }

int fdatasync(int file) { return flushed(file, REAL(fdatasync)(file)); }

int unlink(const char *name) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s" SUFFIX, name);
    REAL(unlink)(path);
    return REAL(unlink)(name);
}
