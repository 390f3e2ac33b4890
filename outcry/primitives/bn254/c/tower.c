/* Arithmetic in fp6 and fp12; see tower.h.

   Source: Devegili and others, "Multiplication and squaring on pairing-friendly fields". */
#include "tower.h"

const fp2 FROBENIUS[6] = {
    {{{{0xd35d438dc58f0d9d, 0x0a78eb28f5c70b3d, 0x666ea36f7879462c, 0x0e0a77c19a07df2f}}},
     {{{0x0000000000000000, 0x0000000000000000, 0x0000000000000000, 0x0000000000000000}}}},
    {{{{0xaf9ba69633144907, 0xca6b1d7387afb78a, 0x11bded5ef08a2087, 0x02f34d751a1f3a7c}}},
     {{{0xa222ae234c492d72, 0xd00f02a4565de15b, 0xdc2ff3a253dfc926, 0x10a75716b3899551}}}},
    {{{{0xb5773b104563ab30, 0x347f91c8a9aa6454, 0x7a007127242e0991, 0x1956bcd8118214ec}}},
     {{{0x6e849f1ea0aa4757, 0xaa1c7b6d89f89141, 0xb6e713cdfae0ca3a, 0x26694fbb4e82ebc3}}}},
    {{{{0xe4bbdd0c2936b629, 0xbb30f162e133bacb, 0x31a9d1b6f9645366, 0x253570bea500f8dd}}},
     {{{0xa1d77ce45ffe77c7, 0x07affd117826d1db, 0x6d16bd27bb7edc6b, 0x2c87200285defecc}}}},
    {{{{0x7361d77f843abe92, 0xa5bb2bd3273411fb, 0x9c941f314b3e2399, 0x15df9cddbb9fd3ec}}},
     {{{0x5dddfd154bd8c949, 0x62cb29a5a4445b60, 0x37bc870a0c7dd2b9, 0x24830a9d3171f0fd}}}},
    {{{{0xc970692f41690fe7, 0xe240342127694b0b, 0x32bee66b83c459e8, 0x12aabced0ab08841}}},
     {{{0x0d485d2340aebfa9, 0x05193418ab2fcc57, 0xd3b0a40b8a4910f5, 0x2f21ebb535d2925a}}}},
};

/* By 9 + i, which is v^3. */
static void fp2_mul_v3(fp2 *r, const fp2 *a) {
    fp2 nine;
    fp2_double(&nine, a);
    fp2_double(&nine, &nine);
    fp2_double(&nine, &nine);
    fp2_add(&nine, &nine, a);
    fp_sub(&nine.re, &nine.re, &a->im);
    fp_add(&nine.im, &nine.im, &a->re);
    *r = nine;
}

/* a0 b1 + a1 b0 by one product, if p0 = a0 b0 and p1 = a1 b1 are known. */
static void fp2_cross(fp2 *r, const fp2 *a0, const fp2 *a1, const fp2 *b0, const fp2 *b1,
                      const fp2 *p0, const fp2 *p1) {
    fp2 sum_a, sum_b;
    fp2_add(&sum_a, a0, a1);
    fp2_add(&sum_b, b0, b1);
    fp2_mul(r, &sum_a, &sum_b);
    fp2_sub(r, r, p0);
    fp2_sub(r, r, p1);
}

static void fp6_add(fp6 *r, const fp6 *a, const fp6 *b) {
    fp2_add(&r->c0, &a->c0, &b->c0);
    fp2_add(&r->c1, &a->c1, &b->c1);
    fp2_add(&r->c2, &a->c2, &b->c2);
}

static void fp6_sub(fp6 *r, const fp6 *a, const fp6 *b) {
    fp2_sub(&r->c0, &a->c0, &b->c0);
    fp2_sub(&r->c1, &a->c1, &b->c1);
    fp2_sub(&r->c2, &a->c2, &b->c2);
}

static void fp6_scale(fp6 *r, const fp6 *a, const fp2 *factor) {
    fp2_mul(&r->c0, &a->c0, factor);
    fp2_mul(&r->c1, &a->c1, factor);
    fp2_mul(&r->c2, &a->c2, factor);
}

static void fp6_mul_v(fp6 *r, const fp6 *a) {
    fp6 shifted = {.c1 = a->c0, .c2 = a->c1};
    fp2_mul_v3(&shifted.c0, &a->c2);
    *r = shifted;
}

static void fp6_mul(fp6 *r, const fp6 *a, const fp6 *b) {
    fp2 p0, p1, p2, cross01, cross02, cross12;
    fp2_mul(&p0, &a->c0, &b->c0);
    fp2_mul(&p1, &a->c1, &b->c1);
    fp2_mul(&p2, &a->c2, &b->c2);
    fp2_cross(&cross01, &a->c0, &a->c1, &b->c0, &b->c1, &p0, &p1);
    fp2_cross(&cross02, &a->c0, &a->c2, &b->c0, &b->c2, &p0, &p2);
    fp2_cross(&cross12, &a->c1, &a->c2, &b->c1, &b->c2, &p1, &p2);
    fp2_mul_v3(&cross12, &cross12);
    fp2_mul_v3(&p2, &p2);
    fp2_add(&r->c0, &p0, &cross12);
    fp2_add(&r->c1, &cross01, &p2);
    fp2_add(&r->c2, &cross02, &p1);
}

/* By b0 + b1 v. */
static void fp6_mul_linear(fp6 *r, const fp6 *a, const fp2 *b0, const fp2 *b1) {
    fp2 p0, p1, cross01, p20, p21;
    fp2_mul(&p0, &a->c0, b0);
    fp2_mul(&p1, &a->c1, b1);
    fp2_mul(&p20, &a->c2, b0);
    fp2_mul(&p21, &a->c2, b1);
    fp2_cross(&cross01, &a->c0, &a->c1, b0, b1, &p0, &p1);
    fp2_mul_v3(&p21, &p21);
    fp2_add(&r->c0, &p0, &p21);
    r->c1 = cross01;
    fp2_add(&r->c2, &p1, &p20);
}

/* a b - c d */
static void fp2_minor(fp2 *r, const fp2 *a, const fp2 *b, const fp2 *c, const fp2 *d) {
    fp2 second;
    fp2_mul(&second, c, d);
    fp2_mul(r, a, b);
    fp2_sub(r, r, &second);
}

/* The product with the adjugate is in fp2. */
static void fp6_invert(fp6 *r, const fp6 *a) {
    fp6 adjugate, norm;
    fp2 wrapped;
    fp2_mul_v3(&wrapped, &a->c2);
    fp2_minor(&adjugate.c0, &a->c0, &a->c0, &a->c1, &wrapped);
    fp2_minor(&adjugate.c1, &a->c2, &wrapped, &a->c0, &a->c1);
    fp2_minor(&adjugate.c2, &a->c1, &a->c1, &a->c0, &a->c2);
    fp6_mul(&norm, a, &adjugate);
    fp2_invert(&norm.c0, &norm.c0);
    fp6_scale(r, &adjugate, &norm.c0);
}

void fp12_set_one(fp12 *r) {
    memset(r, 0, sizeof *r);
    fp2_set_one(&r->even.c0);
}

static bool fp6_is_zero(const fp6 *a) {
    return fp2_is_zero(&a->c0) && fp2_is_zero(&a->c1) && fp2_is_zero(&a->c2);
}

bool fp12_is_one(const fp12 *a) {
    fp6 rest = {0};
    fp2_set_one(&rest.c0);
    fp6_sub(&rest, &rest, &a->even);
    return fp6_is_zero(&rest) && fp6_is_zero(&a->odd);
}

/* The end of Karatsuba's product: from those of the even parts, the odd parts and their sums. */
static void fp12_combine(fp12 *r, const fp6 *evens, const fp6 *odds, const fp6 *sums) {
    fp6_sub(&r->odd, sums, evens);
    fp6_sub(&r->odd, &r->odd, odds);
    fp6_mul_v(&r->even, odds);
    fp6_add(&r->even, &r->even, evens);
}

void fp12_mul(fp12 *r, const fp12 *a, const fp12 *b) {
    fp6 evens, odds, sums, sum_b;
    fp6_mul(&evens, &a->even, &b->even);
    fp6_mul(&odds, &a->odd, &b->odd);
    fp6_add(&sums, &a->even, &a->odd);
    fp6_add(&sum_b, &b->even, &b->odd);
    fp6_mul(&sums, &sums, &sum_b);
    fp12_combine(r, &evens, &odds, &sums);
}

void fp12_mul_sparse(fp12 *r, const fp2 *w0, const fp2 *w1, const fp2 *w3) {
    fp6 evens, odds, sums;
    fp2 sum_w;
    fp6_scale(&evens, &r->even, w0);
    fp6_mul_linear(&odds, &r->odd, w1, w3);
    fp6_add(&sums, &r->even, &r->odd);
    fp2_add(&sum_w, w0, w1);
    fp6_mul_linear(&sums, &sums, &sum_w, w3);
    fp12_combine(r, &evens, &odds, &sums);
}

/* even^2 + v odd^2 = (even + odd) (even + v odd) - (1 + v) even odd */
void fp12_square(fp12 *r, const fp12 *a) {
    fp6 mixed, sum, shifted;
    fp6_mul(&mixed, &a->even, &a->odd);
    fp6_add(&sum, &a->even, &a->odd);
    fp6_mul_v(&shifted, &a->odd);
    fp6_add(&shifted, &shifted, &a->even);
    fp6_mul(&sum, &sum, &shifted);
    fp6_mul_v(&shifted, &mixed);
    fp6_sub(&sum, &sum, &mixed);
    fp6_sub(&r->even, &sum, &shifted);
    fp6_add(&r->odd, &mixed, &mixed);
}

void fp12_conjugate(fp12 *r, const fp12 *a) {
    r->even = a->even;
    fp6_sub(&r->odd, &(fp6){0}, &a->odd);
}

/* The product with the conjugate is in fp6. */
void fp12_invert(fp12 *r, const fp12 *a) {
    fp12 conjugate, norm;
    fp12_conjugate(&conjugate, a);
    fp12_mul(&norm, a, &conjugate);
    fp6_invert(&norm.even, &norm.even);
    fp12_mul(r, &conjugate, &norm);
}

void fp12_frobenius(fp12 *r, const fp12 *a) {
    *r = *a;
    fp2 *by_power_of_w[] = {&r->even.c0, &r->odd.c0,  &r->even.c1,
                            &r->odd.c1,  &r->even.c2, &r->odd.c2};
    for (int k = 0; k < 6; k++) {
        fp2_conjugate(by_power_of_w[k], by_power_of_w[k]);
        fp2_mul(by_power_of_w[k], by_power_of_w[k], &FROBENIUS[k]);
    }
}

/* low + high w^3 = (a + b w^3)^2 */
static void fp4_square(fp2 *low, fp2 *high, const fp2 *a, const fp2 *b) {
    fp2 aa, bb;
    fp2_square(&aa, a);
    fp2_square(&bb, b);
    fp2_add(high, a, b);
    fp2_square(high, high);
    fp2_sub(high, high, &aa);
    fp2_sub(high, high, &bb);
    fp2_mul_v3(low, &bb);
    fp2_add(low, low, &aa);
}

/* Three times the squares in fp4, less twice the conjugate.

   Source: Granger and Scott, "Faster squaring in the cyclotomic subgroup". */
void fp12_square_cyclotomic(fp12 *r, const fp12 *a) {
    fp12 squares;
    fp4_square(&squares.even.c0, &squares.odd.c1, &a->even.c0, &a->odd.c1);
    fp4_square(&squares.even.c1, &squares.odd.c2, &a->odd.c0, &a->even.c2);
    fp4_square(&squares.even.c2, &squares.odd.c0, &a->even.c1, &a->odd.c2);
    fp2_mul_v3(&squares.odd.c0, &squares.odd.c0);

    fp6_sub(&r->even, &squares.even, &a->even);
    fp6_add(&r->even, &r->even, &r->even);
    fp6_add(&r->even, &r->even, &squares.even);
    fp6_add(&r->odd, &squares.odd, &a->odd);
    fp6_add(&r->odd, &r->odd, &r->odd);
    fp6_add(&r->odd, &r->odd, &squares.odd);
}
