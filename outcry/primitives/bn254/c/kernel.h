/* What all files of the kernel share.

   Python sees what is marked EXPORT, and calls it through `kernel.call`: arguments are pointers
   and size_t, the result is an int. Numbers cross in 32 bytes: as words, the highest byte first,
   or as u256, the lowest first. Any number of threads may call at once. Only babyjubjub.c takes
   constant time. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define EXPORT __attribute__((visibility("default")))
#define INLINE static inline __attribute__((always_inline))

_Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "a u256 has its lowest byte first");

enum { WORD_BYTES = 32, CACHE_LINE_BYTES = 64 };

typedef uint8_t u8;
typedef uint32_t u32;
typedef uint64_t u64;
typedef unsigned __int128 u128;

#ifdef __wasm__
/* There is no C library. web/protocol/src/proving/instance.ts gives the memory, and takes all of it
   back when a call ends. */
__attribute__((import_name("allocate"))) void *allocate(size_t count, size_t item_bytes);
INLINE void free(void *room) { (void)room; }
int memcmp(const void *a, const void *b, size_t bytes);
#define abs __builtin_abs
#define memcpy __builtin_memcpy
#define memset __builtin_memset
#else
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

_Static_assert(sizeof(size_t) == 8, "the kernel needs a processor of 64 bits");

/* Room for `count` items, not cleared, to be given back by free(). If there is none, the process
   ends: no verdict may depend on how much memory a machine has. */
static inline void *allocate(size_t count, size_t item_bytes) {
    size_t bytes;
    void *room;
    if (__builtin_mul_overflow(count, item_bytes, &bytes) ||
        posix_memalign(&room, CACHE_LINE_BYTES, bytes ? bytes : 1)) {
        fputs("outcry: the kernel for proofs is out of memory\n", stderr);
        abort();
    }
    return room;
}
#endif

INLINE size_t lesser(size_t a, size_t b) { return a < b ? a : b; }
