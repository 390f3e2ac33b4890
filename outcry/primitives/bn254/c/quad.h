/* Four elements of fp at once, for processors with AVX2 and FMA. Part of lanes.h.

   A number is five signed limbs that count 2^0, 2^52, ... 2^208. It may be any multiple of p away
   from what it stands for, and a limb may be longer than 52 bits: so sums carry nothing. What is
   multiplied or stored must be within 40 p of 0, and its limbs within 2^61. A sum of points comes
   to 11 p and 2^59 at most.

   AVX2 has no wide product of integers, but two fused multiply-adds give the exact halves of a
   product of two doubles (Emmart, Zheng and Weems, 2018). They must round down. */
#pragma once

#include <immintrin.h>

#include "field.h"

enum { QUAD_LIMBS = 5, LIMB_BITS = 52 };

#define LIMB_MASK ((1ull << LIMB_BITS) - 1)
#define FOUR(x) {x, x, x, x}
#define UNROLLED _Pragma("GCC unroll 10")

typedef u64 __attribute__((vector_size(32))) integers; /* signed, but they may wrap around */

typedef struct {
    integers limb[QUAD_LIMBS];
} quad;

/* The same number with no limb beyond 2^51 of 0, as doubles: ready to be multiplied. */
typedef struct {
    __m256d digit[QUAD_LIMBS];
} quad_factor;

/* r = a * b / 2^260, and r = (a * b + c * d) / 2^260; both may be up to 2 p beyond that. */
void quad_mul(quad *r, const quad_factor *a, const quad_factor *b);
void quad_mul_twice(quad *r, const quad_factor *a, const quad_factor *b, const quad_factor *c,
                    const quad_factor *d);

INLINE void quad_add(quad *r, const quad *a, const quad *b) {
    UNROLLED for (int i = 0; i < QUAD_LIMBS; i++) r->limb[i] = a->limb[i] + b->limb[i];
}

INLINE void quad_sub(quad *r, const quad *a, const quad *b) {
    UNROLLED for (int i = 0; i < QUAD_LIMBS; i++) r->limb[i] = a->limb[i] - b->limb[i];
}

/* Those of the four whose mark is odd. */
INLINE void quad_negate_some(quad *r, const u64 *marks) {
    integers ones = -((integers)_mm256_loadu_si256((const __m256i *)marks) & 1);
    UNROLLED for (int i = 0; i < QUAD_LIMBS; i++) r->limb[i] = (r->limb[i] ^ ones) - ones;
}

/* AVX2 shifts only without sign. So limb i is lifted by 2^62 before it carries, and the next one
   lowered by what that makes it carry. */
INLINE u64 lift_of(int i) { return (1ull << 62) - (i ? 1ull << (62 - LIMB_BITS) : 0); }

/* What limb i must have been raised by before `digit_in` looks at it. */
INLINE u64 bias_of(int i) { return lift_of(i) + (1ull << (LIMB_BITS - 1)); }

/* A double from 2^52 on and below 2^53 has these bits, plus what it is more than 2^52. */
#define BITS_OF_2_52 0x4330000000000000ull

INLINE __m256d digit_in(integers biased) {
    return (__m256d)((biased & LIMB_MASK) | BITS_OF_2_52) - 0x1.8p52;
}

INLINE void quad_prepare(quad_factor *r, const quad *a) {
    integers carry = {0};
    UNROLLED for (int i = 0; i < QUAD_LIMBS; i++) {
        integers biased = a->limb[i] + bias_of(i) + carry;
        r->digit[i] = digit_in(biased);
        carry = biased >> LIMB_BITS;
    }
}

/* From four numbers with their four limbs to four limbs of all numbers, or back. */
INLINE void transpose(__m256i x[LIMBS]) {
    __m256i even01 = _mm256_unpacklo_epi64(x[0], x[1]), odd01 = _mm256_unpackhi_epi64(x[0], x[1]);
    __m256i even23 = _mm256_unpacklo_epi64(x[2], x[3]), odd23 = _mm256_unpackhi_epi64(x[2], x[3]);
    x[0] = _mm256_permute2x128_si256(even01, even23, 0x20);
    x[1] = _mm256_permute2x128_si256(odd01, odd23, 0x20);
    x[2] = _mm256_permute2x128_si256(even01, even23, 0x31);
    x[3] = _mm256_permute2x128_si256(odd01, odd23, 0x31);
}

/* From `offset` bytes behind each of four addresses. */
INLINE void quad_load(quad *r, const void *const *from, size_t offset) {
    __m256i wide[LIMBS];
    UNROLLED for (int i = 0; i < 4; i++)
        wide[i] = _mm256_loadu_si256((const __m256i *)((const u8 *)from[i] + offset));
    transpose(wide);
    r->limb[0] = (integers)wide[0] & LIMB_MASK;
    UNROLLED for (int i = 1; i < LIMBS; i++) {
        integers below = (integers)wide[i - 1] >> (64 - 12 * i);
        r->limb[i] = (below | (integers)wide[i] << 12 * i) & LIMB_MASK;
    }
    r->limb[LIMBS] = (integers)wide[LIMBS - 1] >> 16;
}

/* Of the lower 32 bits of both, with their signs. */
INLINE integers short_product(integers a, u64 b) {
    return (integers)_mm256_mul_epi32((__m256i)a, _mm256_set1_epi64x((long long)b));
}

/* Takes away the multiple of p that leaves between 0.4 p and 1.6 p, which an fp can hold. The
   highest limb alone tells which. */
INLINE void quad_store(void *const *to, size_t offset, const quad *a) {
    const u64 top_of_prime = FP.prime.limb[LIMBS - 1] >> 40;
    integers times = short_product(a->limb[LIMBS] >> 24, (1ull << 48) / top_of_prime);
    times = (integers)_mm256_srai_epi32((__m256i)((times - (1ull << 47)) >> 32), 16);

    integers limb[QUAD_LIMBS], carry = {0};
    UNROLLED for (int i = 0; i < QUAD_LIMBS; i++) {
        integers low = short_product(times, u256_bits(&FP.prime, i * LIMB_BITS, 26));
        integers high = short_product(times, u256_bits(&FP.prime, i * LIMB_BITS + 26, 26));
        integers lifted = a->limb[i] - low - (high << 26) + lift_of(i) + carry;
        limb[i] = lifted & LIMB_MASK;
        carry = lifted >> LIMB_BITS;
    }
    __m256i wide[LIMBS];
    UNROLLED for (int i = 0; i < LIMBS; i++)
        wide[i] = (__m256i)(limb[i] >> 12 * i | limb[i + 1] << (LIMB_BITS - 12 * i));
    transpose(wide);
    UNROLLED for (int i = 0; i < 4; i++)
        _mm256_storeu_si256((__m256i *)((u8 *)to[i] + offset), wide[i]);
}
