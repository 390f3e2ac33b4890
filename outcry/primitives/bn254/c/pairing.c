/* The pairing; see pairing.h. */
#include "pairing.h"

/* The number u from which the curve is made, and the length 6u + 2 of Miller's loop. The texts are
   their signed binary digits after the leading one. */
static const u256 U = {{0x44e992b44a6909f1}};
static const char U_DIGITS[] = "000+0+00-0+0+0-00+0+0-0-0-0+000+00+0+0+0-0+00+0000+0+0000-000+";
static const char LOOP_DIGITS[] =
    "0-0+000-0-000-0+0-00-00000+00-0+00-0000-0+000-0-00+000-00-0+0+000";

/* The point (x / z, y / z) that walks through multiples of a point of G2. */
typedef struct {
    fp2 x, y, z;
} walker;

/* The map psi: the power p, as it looks on this curve. In G2 it multiplies by p. */
static void g2_frobenius(g2_point *r, const g2_point *q) {
    fp2_conjugate(&r->x, &q->x);
    fp2_conjugate(&r->y, &q->y);
    fp2_mul(&r->x, &r->x, &FROBENIUS[2]);
    fp2_mul(&r->y, &r->y, &FROBENIUS[3]);
}

/* q + (1 + psi + psi^2 - 2 psi^3) u q is infinity in G2, and nowhere else on the curve: the degree
   of this map is prime to the cofactor.

   Source: Dai and others, "Fast subgroup membership testings for G1, G2 and GT". */
bool g2_in_group(const g2_point *q) {
    g2_jacobian sum;
    g2_point image;
    g2_multiply(&sum, q, &U);
    g2_to_point(&image, &sum);
    g2_add_point(&sum, &sum, q);
    for (int power = 1; power <= 2; power++) {
        g2_frobenius(&image, &image);
        g2_add_point(&sum, &sum, &image);
    }
    g2_frobenius(&image, &image);
    g2_negate(&image, &image);
    g2_add_point(&sum, &sum, &image);
    g2_add_point(&sum, &sum, &image);
    return fp2_is_zero(&sum.z);
}

static void fp2_triple(fp2 *r, const fp2 *a) {
    fp2 twice;
    fp2_double(&twice, a);
    fp2_add(r, &twice, a);
}

/* Doubles the walker. `b` is that of the curve's equation.

   Source of this and the next: Aranha and others, "The realm of the pairings", section 4.3. */
static void tangent(line *r, walker *t, const fp2 *b) {
    fp2 yy, e, f, h, term;
    fp2_square(&yy, &t->y);
    fp2_square(&e, &t->z);
    fp2_mul(&e, &e, b);
    fp2_triple(&e, &e); /* 3 b z^2 */
    fp2_triple(&f, &e);
    fp2_mul(&h, &t->y, &t->z);
    fp2_double(&h, &h); /* 2 y z */

    fp2_negate(&r->by_y, &h);
    fp2_square(&term, &t->x);
    fp2_triple(&r->by_x, &term);
    fp2_sub(&r->constant, &e, &yy);

    fp2_mul(&t->x, &t->x, &t->y);
    fp2_sub(&term, &yy, &f);
    fp2_mul(&t->x, &t->x, &term);
    fp2_double(&t->x, &t->x); /* 2 x y (y^2 - f) */
    fp2_add(&t->y, &yy, &f);
    fp2_square(&t->y, &t->y);
    fp2_double(&term, &e);
    fp2_square(&term, &term);
    fp2_triple(&term, &term);
    fp2_sub(&t->y, &t->y, &term); /* (y^2 + f)^2 - 12 e^2 */
    fp2_mul(&t->z, &yy, &h);
    fp2_double(&t->z, &t->z);
    fp2_double(&t->z, &t->z); /* 4 y^2 h */
}

/* Adds q to the walker, which in Miller's loop is never q or its opposite. */
static void chord(line *r, walker *t, const g2_point *q) {
    fp2 rise, run, cube, g, h, term;
    fp2_mul(&rise, &q->y, &t->z);
    fp2_sub(&rise, &t->y, &rise);
    fp2_mul(&run, &q->x, &t->z);
    fp2_sub(&run, &t->x, &run);

    r->by_y = run;
    fp2_negate(&r->by_x, &rise);
    fp2_mul(&r->constant, &rise, &q->x);
    fp2_mul(&term, &run, &q->y);
    fp2_sub(&r->constant, &r->constant, &term);

    fp2_square(&term, &run);
    fp2_mul(&cube, &term, &run);
    fp2_mul(&g, &term, &t->x);
    fp2_square(&h, &rise);
    fp2_mul(&h, &h, &t->z);
    fp2_add(&h, &h, &cube);
    fp2_sub(&h, &h, &g);
    fp2_sub(&h, &h, &g);
    fp2_mul(&t->x, &run, &h);
    fp2_sub(&g, &g, &h);
    fp2_mul(&g, &g, &rise);
    fp2_mul(&term, &cube, &t->y);
    fp2_sub(&t->y, &g, &term);
    fp2_mul(&t->z, &t->z, &cube);
}

void pairing_lines(lines *r, const g2_point *q) {
    walker t = {.x = q->x, .y = q->y};
    line *next = r->at;
    g2_point opposite, image;
    fp2 b;
    fp2_set_one(&t.z);
    g2_negate(&opposite, q);
    g2_y_squared(&b, &(fp2){0});
    for (const char *digit = LOOP_DIGITS; *digit; digit++) {
        tangent(next++, &t, &b);
        if (*digit != '0') chord(next++, &t, *digit == '+' ? q : &opposite);
    }
    g2_frobenius(&image, q);
    chord(next++, &t, &image);
    g2_frobenius(&image, &image);
    g2_negate(&image, &image);
    chord(next, &t, &image);
}

/* Multiplies by the value of each pair's line with this number. */
static void take_line(fp12 *r, const pair *pairs, size_t count, int number) {
    for (const pair *each = pairs; each < pairs + count; each++) {
        if (g1_is_infinity(&each->p)) continue;
        const line *l = &each->q->at[number];
        fp2 w0, w1;
        fp2_scale(&w0, &l->by_y, &each->p.y);
        fp2_scale(&w1, &l->by_x, &each->p.x);
        fp12_mul_sparse(r, &w0, &w1, &l->constant);
    }
}

void pairing_loop(fp12 *r, const pair *pairs, size_t count) {
    int number = 0;
    fp12_set_one(r);
    for (const char *digit = LOOP_DIGITS; *digit; digit++) {
        fp12_square(r, r);
        take_line(r, pairs, count, number++);
        if (*digit != '0') take_line(r, pairs, count, number++);
    }
    while (number < PAIRING_LINES) take_line(r, pairs, count, number++);
}

/* Of a cyclotomic element. */
static void power_u(fp12 *r, const fp12 *a) {
    fp12 power = *a, inverse;
    fp12_conjugate(&inverse, a);
    for (const char *digit = U_DIGITS; *digit; digit++) {
        fp12_square_cyclotomic(&power, &power);
        if (*digit != '0') fp12_mul(&power, &power, *digit == '+' ? a : &inverse);
    }
    *r = power;
}

/* The power (p^6 - 1) (p^2 + 1). */
static void make_cyclotomic(fp12 *r, const fp12 *a) {
    fp12 factor;
    fp12_invert(&factor, a);
    fp12_conjugate(r, a);
    fp12_mul(r, r, &factor);
    fp12_frobenius(&factor, r);
    fp12_frobenius(&factor, &factor);
    fp12_mul(r, r, &factor);
}

/* The rest of the final exponent, times a number that is prime to the order, has these digits in
   the base p, the highest first: k - 2u - 1, k, k - 2u, k + 6u^2 + 1, with k = 12u^3 + 6u^2 + 6u.

   Source: Fuentes-Castaneda and others, "Faster hashing to G2", section 4.1. */
bool pairing_is_one(const fp12 *looped) {
    fp12 f, f_2u, f_6u, f_6uu, f_k, digits[4];
    make_cyclotomic(&f, looped);
    power_u(&f_2u, &f);
    fp12_square_cyclotomic(&f_2u, &f_2u);
    fp12_square_cyclotomic(&f_6u, &f_2u);
    fp12_mul(&f_6u, &f_6u, &f_2u);
    power_u(&f_6uu, &f_6u);
    fp12_square_cyclotomic(&f_k, &f_6uu);
    power_u(&f_k, &f_k);
    fp12_mul(&f_k, &f_k, &f_6uu);
    fp12_mul(&f_k, &f_k, &f_6u);

    fp12_mul(&digits[0], &f_k, &f_6uu);
    fp12_mul(&digits[0], &digits[0], &f);
    fp12_conjugate(&digits[1], &f_2u);
    fp12_mul(&digits[1], &digits[1], &f_k);
    digits[2] = f_k;
    fp12_conjugate(&digits[3], &f);
    fp12_mul(&digits[3], &digits[3], &digits[1]);

    fp12 *power = &digits[3];
    for (int i = 2; i >= 0; i--) {
        fp12_frobenius(power, power);
        fp12_mul(power, power, &digits[i]);
    }
    return fp12_is_one(power);
}

/* Whether all `count` points are in G2. */
EXPORT int g2_all_in_group(const u8 *points, size_t count) {
    g2_point q;
    for (; count; count--, points += G2_BYTES)
        if (!g2_read(&q, points) || !g2_in_group(&q)) return false;
    return true;
}

/* For `count` pairs as the EVM has them: 1 if the product of their pairings is one, else 0; and -1
   if a point is not in its group. */
EXPORT int pairing_check(const u8 *pairs, size_t count) {
    fp12 product, value;
    fp12_set_one(&product);
    for (; count; count--, pairs += G1_BYTES + G2_BYTES) {
        lines through_q;
        pair read = {.q = &through_q};
        g2_point q;
        if (!g1_read(&read.p, pairs) || !g2_read(&q, pairs + G1_BYTES) || !g2_in_group(&q))
            return -1;
        if (g2_is_infinity(&q)) continue;
        pairing_lines(&through_q, &q);
        pairing_loop(&value, &read, 1);
        fp12_mul(&product, &product, &value);
    }
    return pairing_is_one(&product);
}
