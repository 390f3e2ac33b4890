/* What the compiler expects of its libraries, which are not linked: mostly numbers of 128 bits. */
#include "../kernel.h"

int memcmp(const void *a, const void *b, size_t bytes) {
    for (const u8 *left = a, *right = b; bytes--; left++, right++)
        if (*left != *right) return *left - *right;
    return 0;
}

u128 __multi3(u128 a, u128 b) {
    u64 a0 = (u32)a, a1 = (u64)a >> 32, b0 = (u32)b, b1 = (u64)b >> 32;
    u64 high = a1 * b1 + (u64)a * (u64)(b >> 64) + (u64)(a >> 64) * (u64)b;
    return ((u128)high << 64 | a0 * b0) + (((u128)(a0 * b1) + a1 * b0) << 32);
}

u128 __lshrti3(u128 a, int bits) {
    u64 low = (u64)a, high = (u64)(a >> 64);
    if (bits >= 64) return high >> (bits - 64);
    return (u128)(high >> bits) << 64 | high << 1 << (63 - bits) | low >> bits;
}

__int128 __ashrti3(__int128 a, int bits) {
    return a < 0 ? ~__lshrti3(~a, bits) : __lshrti3(a, bits);
}
