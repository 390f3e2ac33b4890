/* A scalar as two of half its length, and those as signed digits.

   In both groups a certain multiple of a point, its image, costs one product of coordinates: that
   by lambda = 36u^3 + 18u^2 + 6u + 1, where u is the parameter of the curve. So k * P is
   k0 * P + k1 * image(P) if k = k0 + k1 * lambda (Gallant, Lambert and Vanstone, 2001). */
#pragma once

#include "residue.h"

enum { HALVES = 2, HALF_BITS = 128 };

typedef __int128 half;

/* a * b / 2^256, rounded to the nearest; the lower 128 bits of that. */
static inline u128 rounded_product(const u256 *a, const u256 *b) {
    u64 product[2 * LIMBS] = {[LIMBS - 1] = 1ull << 63};
    for (int i = 0; i < LIMBS; i++) {
        u128 sum = 0;
        for (int k = 0; k < LIMBS; k++) {
            sum = (sum >> 64) + (u128)a->limb[i] * b->limb[k] + product[i + k];
            product[i + k] = (u64)sum;
        }
        product[i + LIMBS] = (u64)(sum >> 64);
    }
    return (u128)product[LIMBS + 1] << 64 | product[LIMBS];
}

/* (brief, -wide) and (wide + brief, brief) stand for 0, and the nearest sum of such pairs is taken
   from (k, 0). For k below the order, less than 0.7 of each is left, which is below 2^127: so it
   does no harm that the products wrap around. */
static inline void split(half halves[HALVES], const u256 *k) {
    const u128 u = 4965661367192848881u, brief = 2 * u + 1, wide = 6 * u * u + 2 * u;
    /* 2^256 * brief / order, and 2^256 * wide / order */
    static const u256 BRIEF_SHARE = {{0xd91d232ec7e0b3d7, 0x0000000000000002}};
    static const u256 WIDE_SHARE = {{0x7a7bd9d4391eb18d, 0x4ccef014a773d2cf, 0x0000000000000002}};
    u128 first = rounded_product(k, &BRIEF_SHARE), second = rounded_product(k, &WIDE_SHARE);
    u128 low = (u128)k->limb[1] << 64 | k->limb[0];
    halves[0] = (half)(low - first * brief - second * (wide + brief));
    halves[1] = (half)(first * wide - second * brief);
}

INLINE int places_of(int digit_bits) { return (HALF_BITS + digit_bits - 1) / digit_bits; }

/* The digit of k that counts 2^(place * bits), from -2^(bits - 1) to 2^(bits - 1). If its highest
   bit is set it is negative, and the next place makes up for that (Booth). */
INLINE int digit_of(half k, int place, int bits) {
    u32 with_bit_below = place ? (u32)(k >> (place * bits - 1)) : (u32)k << 1;
    int extended = (int32_t)(with_bit_below << (31 - bits)) >> (31 - bits);
    return (extended + 1) >> 1;
}
