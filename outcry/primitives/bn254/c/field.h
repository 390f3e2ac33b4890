/* The fields of BN254: fp for coordinates, fp2 for those of G2, fr for scalars.

       fr x, y;
       if (!fr_read(&x, word)) return false;
       fr_square(&y, &x);

   All three have set_zero, set_one, add, sub, double, negate, mul, square, invert, is_zero, equal,
   read and write; prime_field.inc shows them. The result comes first, and may be an argument, too.
   Bytes that are all 0 are the element 0. Never compare elements by their bytes. */
#pragma once

#include "residue.h"

#define JOIN_EXPANDED(prefix, name) prefix##_##name
#define JOIN(prefix, name) JOIN_EXPANDED(prefix, name)

static const modulus FP = {
    .prime = {{0x3c208c16d87cfd47, 0x97816a916871ca8d, 0xb85045b68181585d, 0x30644e72e131a029}},
    .twice = {{0x7841182db0f9fa8e, 0x2f02d522d0e3951a, 0x70a08b6d0302b0bb, 0x60c89ce5c2634053}},
    .negated_inverse = 0x87d20782e4866389,
    .one = {{0xd35d438dc58f0d9d, 0x0a78eb28f5c70b3d, 0x666ea36f7879462c, 0x0e0a77c19a07df2f}},
    .shift = {{0xf32cfc5b538afa89, 0xb5e71911d44501fb, 0x47ab1eff0a417ff6, 0x06d89f71cab8351f}},
};

static const modulus FR = {
    .prime = {{0x43e1f593f0000001, 0x2833e84879b97091, 0xb85045b68181585d, 0x30644e72e131a029}},
    .twice = {{0x87c3eb27e0000002, 0x5067d090f372e122, 0x70a08b6d0302b0ba, 0x60c89ce5c2634053}},
    .negated_inverse = 0xc2e1f593efffffff,
    .one = {{0xac96341c4ffffffb, 0x36fc76959f60cd29, 0x666ea36f7879462e, 0x0e0a77c19a07df2f}},
    .shift = {{0x1bb8e645ae216da7, 0x53fe3ab1e35c59e3, 0x8c49833d53bb8085, 0x0216d0b17f4e44a5}},
};

#define FIELD fp
#define MODULUS FP
#include "templates/prime_field.inc"

#define FIELD fr
#define MODULUS FR
#include "templates/prime_field.inc"

/* re + im * i, where i * i = -1 */
typedef struct {
    fp re, im;
} fp2;

INLINE void fp2_set_zero(fp2 *r) { fp_set_zero(&r->re), fp_set_zero(&r->im); }
INLINE void fp2_set_one(fp2 *r) { fp_set_one(&r->re), fp_set_zero(&r->im); }

INLINE void fp2_add(fp2 *r, const fp2 *a, const fp2 *b) {
    fp_add(&r->re, &a->re, &b->re);
    fp_add(&r->im, &a->im, &b->im);
}

INLINE void fp2_sub(fp2 *r, const fp2 *a, const fp2 *b) {
    fp_sub(&r->re, &a->re, &b->re);
    fp_sub(&r->im, &a->im, &b->im);
}

INLINE void fp2_double(fp2 *r, const fp2 *a) { fp2_add(r, a, a); }

INLINE void fp2_negate(fp2 *r, const fp2 *a) {
    fp_negate(&r->re, &a->re);
    fp_negate(&r->im, &a->im);
}

INLINE void fp2_conjugate(fp2 *r, const fp2 *a) {
    r->re = a->re;
    fp_negate(&r->im, &a->im);
}

/* The factor must not be a part of the result. */
INLINE void fp2_scale(fp2 *r, const fp2 *a, const fp *factor) {
    fp_mul(&r->re, &a->re, factor);
    fp_mul(&r->im, &a->im, factor);
}

INLINE bool fp2_is_zero(const fp2 *a) { return fp_is_zero(&a->re) && fp_is_zero(&a->im); }

INLINE bool fp2_equal(const fp2 *a, const fp2 *b) {
    return fp_equal(&a->re, &b->re) && fp_equal(&a->im, &b->im);
}

void fp2_mul(fp2 *r, const fp2 *a, const fp2 *b);
void fp2_square(fp2 *r, const fp2 *a);
void fp2_invert(fp2 *r, const fp2 *a);

/* Two words as the EVM has them: the imaginary part first. */
bool fp2_read(fp2 *r, const u8 *words);
void fp2_write(u8 *words, const fp2 *a);
