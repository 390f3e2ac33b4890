/* Product, sum and difference of residues, for any processor of 64 bits; see residue.h. */
#ifndef KERNEL_FAST
#include "residue.h"

#ifndef __wasm__
void residue_mul(u256 *r, const u256 *a, const u256 *b, const modulus *m) {
    u256 t = {{0}};
#pragma GCC unroll 4
    for (int i = 0; i < LIMBS; i++) {
        /* t = (t + a * b[i] + factor * p) / 2^64, where the factor makes the division exact */
        u128 product = (u128)a->limb[0] * b->limb[i] + t.limb[0];
        u64 factor = (u64)product * m->negated_inverse;
        u128 reduced = (u128)factor * m->prime.limb[0] + (u64)product;
#pragma GCC unroll 3
        for (int k = 1; k < LIMBS; k++) {
            product = (u128)a->limb[k] * b->limb[i] + t.limb[k] + (u64)(product >> 64);
            reduced = (u128)factor * m->prime.limb[k] + (u64)product + (u64)(reduced >> 64);
            t.limb[k - 1] = (u64)reduced;
        }
        t.limb[LIMBS - 1] = (u64)(product >> 64) + (u64)(reduced >> 64);
    }
    *r = t;
}
#endif

/* a - b, and 2p more if that is below 0. */
void residue_sub(u256 *r, const u256 *a, const u256 *b, const modulus *m) {
    u256 difference, correction;
    u64 below = -(u64)u256_sub(&difference, a, b);
#pragma GCC unroll 4
    for (int i = 0; i < LIMBS; i++) correction.limb[i] = m->twice.limb[i] & below;
    u256_add(r, &difference, &correction);
}

void residue_add(u256 *r, const u256 *a, const u256 *b, const modulus *m) {
    u256 sum;
    u256_add(&sum, a, b);
    residue_sub(r, &sum, &m->twice, m);
}
#endif
