/* Lanes as two quads: while the product of one ends, that of the other begins. Part of lanes.h. */
#pragma once

#include "quad.h"

/* A residue has a factor 2^256, and a product of quads takes away 2^260. */
enum { QUADS = 2, LANES = 4 * QUADS, LANES_SHIFT = 2 };

#define EACH_QUAD(i) UNROLLED for (int i = 0; i < QUADS; i++)

typedef struct {
    quad quads[QUADS];
} fp_lanes;

typedef struct {
    fp_lanes re, im;
} fp2_lanes;

/* Sets how this thread rounds; no access to memory is moved across that. */
INLINE void set_control(unsigned control) {
    __asm__ volatile("vldmxcsr %0" ::"m"(control) : "memory");
}

INLINE unsigned lanes_begin(void) {
    unsigned before = _mm_getcsr();
    set_control(_MM_MASK_MASK | _MM_ROUND_DOWN);
    return before;
}

INLINE void lanes_end(unsigned begun) { set_control(begun); }

/* Lane i is `offset` bytes behind from[i]. */
INLINE void fp_lanes_load(fp_lanes *r, const void *const *from, size_t offset) {
    EACH_QUAD(i) quad_load(&r->quads[i], from + 4 * i, offset);
}

static inline void fp_lanes_store(void *const *to, size_t offset, const fp_lanes *a) {
    EACH_QUAD(i) quad_store(to + 4 * i, offset, &a->quads[i]);
}

/* Those whose mark is odd. */
INLINE void fp_lanes_negate_some(fp_lanes *r, const u64 *marks) {
    EACH_QUAD(i) quad_negate_some(&r->quads[i], marks + 4 * i);
}

INLINE void fp_lanes_add(fp_lanes *r, const fp_lanes *a, const fp_lanes *b) {
    EACH_QUAD(i) quad_add(&r->quads[i], &a->quads[i], &b->quads[i]);
}

INLINE void fp_lanes_sub(fp_lanes *r, const fp_lanes *a, const fp_lanes *b) {
    EACH_QUAD(i) quad_sub(&r->quads[i], &a->quads[i], &b->quads[i]);
}

INLINE void prepare_lanes(quad_factor r[QUADS], const fp_lanes *a) {
    EACH_QUAD(i) quad_prepare(&r[i], &a->quads[i]);
}

static inline void fp_lanes_mul(fp_lanes *r, const fp_lanes *a, const fp_lanes *b) {
    quad_factor x[QUADS], y[QUADS];
    prepare_lanes(x, a);
    prepare_lanes(y, b);
    EACH_QUAD(i) quad_mul(&r->quads[i], &x[i], &y[i]);
}

static inline void fp_lanes_square(fp_lanes *r, const fp_lanes *a) {
    quad_factor x[QUADS];
    prepare_lanes(x, a);
    EACH_QUAD(i) quad_mul(&r->quads[i], &x[i], &x[i]);
}

INLINE void fp2_lanes_load(fp2_lanes *r, const void *const *from, size_t offset) {
    fp_lanes_load(&r->re, from, offset + offsetof(fp2, re));
    fp_lanes_load(&r->im, from, offset + offsetof(fp2, im));
}

INLINE void fp2_lanes_store(void *const *to, size_t offset, const fp2_lanes *a) {
    fp_lanes_store(to, offset + offsetof(fp2, re), &a->re);
    fp_lanes_store(to, offset + offsetof(fp2, im), &a->im);
}

INLINE void fp2_lanes_negate_some(fp2_lanes *r, const u64 *marks) {
    fp_lanes_negate_some(&r->re, marks);
    fp_lanes_negate_some(&r->im, marks);
}

INLINE void fp2_lanes_add(fp2_lanes *r, const fp2_lanes *a, const fp2_lanes *b) {
    fp_lanes_add(&r->re, &a->re, &b->re);
    fp_lanes_add(&r->im, &a->im, &b->im);
}

INLINE void fp2_lanes_sub(fp2_lanes *r, const fp2_lanes *a, const fp2_lanes *b) {
    fp_lanes_sub(&r->re, &a->re, &b->re);
    fp_lanes_sub(&r->im, &a->im, &b->im);
}

/* Four products that are reduced in pairs cost as much as three that are reduced alone. */
static inline void fp2_lanes_mul(fp2_lanes *r, const fp2_lanes *a, const fp2_lanes *b) {
    quad_factor a_re[QUADS], a_im[QUADS], b_re[QUADS], b_im[QUADS], negated;
    prepare_lanes(a_re, &a->re);
    prepare_lanes(a_im, &a->im);
    prepare_lanes(b_re, &b->re);
    prepare_lanes(b_im, &b->im);
    EACH_QUAD(i) {
        UNROLLED for (int k = 0; k < QUAD_LIMBS; k++) negated.digit[k] = -a_im[i].digit[k];
        quad_mul_twice(&r->im.quads[i], &a_re[i], &b_im[i], &a_im[i], &b_re[i]);
        quad_mul_twice(&r->re.quads[i], &a_re[i], &b_re[i], &negated, &b_im[i]);
    }
}

static inline void fp2_lanes_square(fp2_lanes *r, const fp2_lanes *a) {
    fp_lanes sum, difference, twice;
    fp_lanes_add(&sum, &a->re, &a->im);
    fp_lanes_sub(&difference, &a->re, &a->im);
    fp_lanes_add(&twice, &a->re, &a->re);
    fp_lanes_mul(&r->im, &twice, &a->im);
    fp_lanes_mul(&r->re, &sum, &difference);
}
