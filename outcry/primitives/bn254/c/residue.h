/* Numbers of 256 bits, and arithmetic modulo a prime p below 2^254 in Montgomery's form.

   A residue x is held as x * 2^256, somewhere in [0, 2p). As 4p < 2^256, a product of two such
   values comes out below 2p with no final subtraction. So equal residues may differ in their
   bytes. A result may be written over an argument. field.h has the names to use. */
#pragma once

#include "kernel.h"

enum { LIMBS = 4 };

typedef struct {
    u64 limb[LIMBS]; /* the lowest first */
} u256;

typedef struct {
    u256 prime, twice;
    u64 negated_inverse; /* -1 / prime modulo 2^64 */
    u256 one;            /* 2^256 modulo the prime */
    u256 shift;          /* 2^512 modulo the prime: a product with it gives Montgomery's form */
} modulus;

INLINE void u256_read(u256 *r, const u8 *word) {
    for (int i = 0; i < LIMBS; i++) {
        u64 limb = 0;
#pragma GCC unroll 8
        for (int k = 0; k < 8; k++) limb = limb << 8 | word[8 * i + k];
        r->limb[LIMBS - 1 - i] = limb;
    }
}

INLINE void u256_write(u8 *word, const u256 *a) {
    for (int i = 0; i < LIMBS; i++) {
        u64 limb = a->limb[LIMBS - 1 - i];
#pragma GCC unroll 8
        for (int k = 0; k < 8; k++) word[8 * i + k] = (u8)(limb >> (56 - 8 * k));
    }
}

/* `count` bits, fewer than 32, from bit `first` on; those from 256 on are 0. */
INLINE u32 u256_bits(const u256 *a, unsigned first, unsigned count) {
    unsigned i = first / 64;
    u128 two = i < LIMBS ? a->limb[i] : 0;
    if (i + 1 < LIMBS) two |= (u128)a->limb[i + 1] << 64;
    return (u32)(two >> first % 64) & ((1u << count) - 1);
}

/* Modulo 2^256; returns the carry. */
INLINE bool u256_add(u256 *r, const u256 *a, const u256 *b) {
    u128 sum = 0;
#pragma GCC unroll 4
    for (int i = 0; i < LIMBS; i++) {
        sum = (sum >> 64) + a->limb[i] + b->limb[i];
        r->limb[i] = (u64)sum;
    }
    return sum >> 64;
}

/* Modulo 2^256; returns whether a < b. */
INLINE bool u256_sub(u256 *r, const u256 *a, const u256 *b) {
    u64 borrow = 0;
#pragma GCC unroll 4
    for (int i = 0; i < LIMBS; i++) {
        u128 difference = (u128)a->limb[i] - b->limb[i] - borrow;
        r->limb[i] = (u64)difference;
        borrow = (u64)(difference >> 64) & 1;
    }
    return borrow;
}

INLINE bool u256_less(const u256 *a, const u256 *b) {
    u256 difference;
    return u256_sub(&difference, a, b);
}

INLINE bool u256_is_zero(const u256 *a) {
    return !(a->limb[0] | a->limb[1] | a->limb[2] | a->limb[3]);
}

#ifdef KERNEL_FAST
#include "residue_adx.h"
#else
void residue_mul(u256 *r, const u256 *a, const u256 *b, const modulus *m);
void residue_add(u256 *r, const u256 *a, const u256 *b, const modulus *m);
void residue_sub(u256 *r, const u256 *a, const u256 *b, const modulus *m);
#endif

/* The lowest limbs decide nearly always. */
INLINE bool residue_equal(const u256 *a, const u256 *b, const modulus *m) {
    u64 low = a->limb[0] - b->limb[0];
    if (__builtin_expect(low && low != m->prime.limb[0] && -low != m->prime.limb[0], true))
        return false;
    u256 difference;
    residue_sub(&difference, a, b, m);
    return u256_is_zero(&difference) || !memcmp(&difference, &m->prime, sizeof difference);
}

/* The number in [0, p) for which a residue stands. */
static inline void residue_to_number(u256 *r, const u256 *a, const modulus *m) {
    u256 reduced;
    residue_mul(r, a, &(u256){{1}}, m);
    if (!u256_sub(&reduced, r, &m->prime)) *r = reduced;
}

/* The residue of any number. */
static inline void residue_from_number(u256 *r, const u256 *number, const modulus *m) {
    u256 small = *number, smaller;
    while (!u256_sub(&smaller, &small, &m->twice)) small = smaller;
    residue_mul(r, &small, &m->shift, m);
}

void residue_pow(u256 *r, const u256 *base, const u256 *exponent, const modulus *m);
void residue_invert(u256 *r, const u256 *a, const modulus *m); /* 0 gives 0 */
