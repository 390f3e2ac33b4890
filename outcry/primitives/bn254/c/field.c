/* What field.h declares and is too long to be inlined. */
#include "field.h"

enum { POWER_DIGIT_BITS = 4 };

void residue_pow(u256 *r, const u256 *base, const u256 *exponent, const modulus *m) {
    u256 powers[1 << POWER_DIGIT_BITS] = {m->one}, result = m->one;
    for (int i = 1; i < 1 << POWER_DIGIT_BITS; i++)
        residue_mul(&powers[i], &powers[i - 1], base, m);
    for (int bit = 256 - POWER_DIGIT_BITS; bit >= 0; bit -= POWER_DIGIT_BITS) {
        for (int i = 0; i < POWER_DIGIT_BITS; i++) residue_mul(&result, &result, &result, m);
        residue_mul(&result, &result, &powers[u256_bits(exponent, bit, POWER_DIGIT_BITS)], m);
    }
    *r = result;
}

void residue_invert(u256 *r, const u256 *a, const modulus *m) {
    u256 exponent;
    u256_sub(&exponent, &m->prime, &(u256){{2}});
    residue_pow(r, a, &exponent, m);
}

/* Three products, by Karatsuba. */
void fp2_mul(fp2 *r, const fp2 *a, const fp2 *b) {
    fp sum_a, sum_b, reals, imaginaries, all;
    fp_add(&sum_a, &a->re, &a->im);
    fp_add(&sum_b, &b->re, &b->im);
    fp_mul(&reals, &a->re, &b->re);
    fp_mul(&imaginaries, &a->im, &b->im);
    fp_mul(&all, &sum_a, &sum_b);
    fp_sub(&r->re, &reals, &imaginaries);
    fp_sub(&all, &all, &reals);
    fp_sub(&r->im, &all, &imaginaries);
}

void fp2_square(fp2 *r, const fp2 *a) {
    fp sum, difference, mixed;
    fp_add(&sum, &a->re, &a->im);
    fp_sub(&difference, &a->re, &a->im);
    fp_mul(&mixed, &a->re, &a->im);
    fp_mul(&r->re, &sum, &difference);
    fp_double(&r->im, &mixed);
}

void fp2_invert(fp2 *r, const fp2 *a) {
    fp norm, square;
    fp_square(&norm, &a->re);
    fp_square(&square, &a->im);
    fp_add(&norm, &norm, &square);
    fp_invert(&norm, &norm);
    fp2_conjugate(r, a);
    fp2_scale(r, r, &norm);
}

bool fp2_read(fp2 *r, const u8 *words) {
    return fp_read(&r->im, words) & fp_read(&r->re, words + WORD_BYTES);
}

void fp2_write(u8 *words, const fp2 *a) {
    fp_write(words, &a->im);
    fp_write(words + WORD_BYTES, &a->re);
}
