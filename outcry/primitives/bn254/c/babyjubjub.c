/* Baby Jubjub: a x^2 + y^2 = 1 + d x^2 y^2 over fr. Points cross as two words, scalars as u256.

   No branch and no address here depends on a scalar. The formulas hold for all points of the
   curve, as a is a square and d is none. Source: Hisil, Wong, Carter and Dawson, "Twisted Edwards
   curves revisited", sections 3.1 and 3.3. */
#ifndef __wasm__ /* the page does not need it */
#include "field.h"

enum { DIGIT_BITS = 4, DIGITS = 1 << DIGIT_BITS, TERMS_MAX = 2 };

static const modulus SUBGROUP = {
    .prime = {{0x677297dc392126f1, 0xab3eedb83920ee0a, 0x370a08b6d0302b0b, 0x060c89ce5c263405}},
    .twice = {{0xcee52fb872424de2, 0x567ddb707241dc14, 0x6e14116da0605617, 0x0c19139cb84c680a}},
    .negated_inverse = 0x532ce5aebc48f5ef,
    .one = {{0x073315dea08f9c76, 0xe7acffc6a098f24b, 0xf85a9201d818f015, 0x01f16424e1bb7724}},
    .shift = {{0x35e44abee7ecb21e, 0x74646cacf5f84ec4, 0xe472df203faa158f, 0x0445b524f1ba50a8}},
};

/* 168700 and 168696 in Montgomery's form */
static const fr A = {
    {{0x95accf61fff261e0, 0x24780d659df7d378, 0xe0ac11b07e906ae8, 0x0f35db2216d3def3}}};
static const fr D = {
    {{0x2735f484aff261f5, 0x70ba1b579a2e0f63, 0xff41c9a91e2caa8c, 0x07704a8e8fe6025f}}};

/* (x / z, y / z), where t = x y / z */
typedef struct {
    fr x, y, z, t;
} point;

/* (e / g, h / f) */
static void from_fractions(point *r, const fr *e, const fr *f, const fr *g, const fr *h) {
    fr_mul(&r->x, e, f), fr_mul(&r->y, g, h), fr_mul(&r->z, f, g), fr_mul(&r->t, e, h);
}

static void add(point *r, const point *p, const point *q) {
    fr xx, yy, zz, tt, e, f, g, h;
    fr_mul(&xx, &p->x, &q->x), fr_mul(&yy, &p->y, &q->y);
    fr_mul(&zz, &p->z, &q->z), fr_mul(&tt, &p->t, &q->t);
    fr_add(&e, &p->x, &p->y), fr_add(&f, &q->x, &q->y);
    fr_mul(&e, &e, &f), fr_sub(&e, &e, &xx), fr_sub(&e, &e, &yy);
    fr_mul(&xx, &xx, &A), fr_mul(&tt, &tt, &D);
    fr_sub(&f, &zz, &tt), fr_add(&g, &zz, &tt), fr_sub(&h, &yy, &xx);
    from_fractions(r, &e, &f, &g, &h);
}

static void double_point(point *p) {
    fr xx, yy, zz, e, f, g, h;
    fr_square(&xx, &p->x), fr_square(&yy, &p->y), fr_square(&zz, &p->z), fr_mul(&e, &p->x, &p->y);
    fr_mul(&xx, &xx, &A), fr_double(&zz, &zz), fr_double(&e, &e);
    fr_add(&g, &xx, &yy), fr_sub(&f, &g, &zz), fr_sub(&h, &xx, &yy);
    from_fractions(p, &e, &f, &g, &h);
}

INLINE void or_masked(fr *r, const fr *a, u64 mask) {
#pragma GCC unroll 4
    for (int i = 0; i < LIMBS; i++) r->held.limb[i] |= a->held.limb[i] & mask;
}

/* sum += multiples[digit], reading all of them */
static void add_multiple(point *sum, const point *multiples, u64 digit) {
    point chosen = {0};
    for (u64 i = 0; i < DIGITS; i++) {
        u64 mask = -(((i ^ digit) - 1) >> 63);
        __asm__("" : "+r"(mask)); /* so that no compiler makes a branch of it */
        or_masked(&chosen.x, &multiples[i].x, mask), or_masked(&chosen.y, &multiples[i].y, mask);
        or_masked(&chosen.z, &multiples[i].z, mask), or_masked(&chosen.t, &multiples[i].t, mask);
    }
    add(sum, sum, &chosen);
}

/* Unlike residue_to_number it has no branch: 0 may come out as the prime. */
static void write_residue(u8 *word, const u256 *a, const modulus *m) {
    u256 number;
    residue_mul(&number, a, &(u256){{1}}, m);
    u256_write(word, &number);
}

/* The sum of up to TERMS_MAX points of the curve, each times its scalar. */
EXPORT int jubjub_sum(u8 *result, const u8 *points, const u256 *scalars, size_t count) {
    point sum = {.y = {FR.one}, .z = {FR.one}}, multiples[TERMS_MAX][DIGITS];
    for (size_t i = 0; i < count; i++, points += 2 * WORD_BYTES) {
        point p = multiples[i][0] = sum;
        fr_read(&p.x, points), fr_read(&p.y, points + WORD_BYTES), fr_mul(&p.t, &p.x, &p.y);
        for (int k = 1; k < DIGITS; k++) add(&multiples[i][k], &multiples[i][k - 1], &p);
    }
    for (int bit = 256 - DIGIT_BITS; bit >= 0; bit -= DIGIT_BITS) {
        for (int k = 0; k < DIGIT_BITS; k++) double_point(&sum);
        for (size_t i = 0; i < count; i++)
            add_multiple(&sum, multiples[i], u256_bits(&scalars[i], bit, DIGIT_BITS));
    }
    fr_invert(&sum.z, &sum.z); /* a power with a public exponent */
    fr_mul(&sum.x, &sum.x, &sum.z), fr_mul(&sum.y, &sum.y, &sum.z);
    write_residue(result, &sum.x.held, &FR), write_residue(result + WORD_BYTES, &sum.y.held, &FR);
    return true;
}

/* A number of two words modulo the subgroup's order, as a scalar below twice that order. */
EXPORT int jubjub_reduce(u256 *scalar, const u8 *words) {
    u256 radix;
    residue_from_number(&radix, &(u256){{256}}, &SUBGROUP);
    *scalar = (u256){{0}};
    for (int i = 0; i < 2 * WORD_BYTES; i++) {
        residue_mul(scalar, scalar, &radix, &SUBGROUP);
        residue_add(scalar, scalar, &(u256){{words[i]}}, &SUBGROUP);
    }
    return true;
}

/* nonce + factor * key modulo the subgroup's order, from scalars below twice that order. */
EXPORT int jubjub_respond(u8 *word, const u256 *nonce, const u256 *factor, const u256 *key) {
    u256 s;
    residue_mul(&s, factor, &SUBGROUP.shift, &SUBGROUP);
    residue_mul(&s, &s, key, &SUBGROUP);
    residue_add(&s, &s, nonce, &SUBGROUP);
    residue_mul(&s, &s, &SUBGROUP.shift, &SUBGROUP);
    write_residue(word, &s, &SUBGROUP);
    return true;
}
#endif
