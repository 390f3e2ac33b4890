/* Square roots, which give a point its y again; see compressed.h. */
#include "compressed.h"

enum { ODD = 0x80 };

/* (p + 1) / 4 */
static const u256 ROOT_EXPONENT = {
    {0x4f082305b61f3f52, 0x65e05aa45a1c72a3, 0x6e14116da0605617, 0x0c19139cb84c680a},
};

/* Returns whether `a` is a square. If not, the result is a root of its opposite. */
static bool fp_root(fp *r, const fp *a) {
    fp square;
    fp_pow(r, a, &ROOT_EXPONENT);
    fp_square(&square, r);
    return fp_equal(&square, a);
}

/* Returns whether `a` is a square. With n^2 = re^2 + im^2: (a + n)^2 = 2 (re + n) a. */
static bool fp2_root(fp2 *r, const fp2 *a) {
    fp norm, n, factor, divisor;
    fp_square(&norm, &a->re);
    fp_square(&n, &a->im);
    fp_add(&norm, &norm, &n);
    if (!fp_root(&n, &norm)) return false;
    if (fp_is_zero(&a->im)) n = a->re; /* its opposite would make the factor 0 */
    fp2 sum = *a;
    fp_add(&sum.re, &sum.re, &n);
    fp_double(&factor, &sum.re);
    if (!fp_root(&divisor, &factor)) { /* the root of the factor is imaginary */
        sum = (fp2){.re = sum.im, .im = sum.re};
        fp_negate(&sum.re, &sum.re);
    }
    fp_invert(&divisor, &divisor);
    fp2_scale(r, &sum, &divisor);
    return true;
}

static bool fp_is_odd(const fp *a) {
    u256 number;
    fp_to_number(&number, a);
    return number.limb[0] & 1;
}

static bool fp2_is_odd(const fp2 *a) { return fp_is_odd(fp_is_zero(&a->im) ? &a->re : &a->im); }

bool g1_expand(g1_point *r, const u8 *bytes) {
    u8 x[G1_BYTES / 2];
    fp square;
    memcpy(x, bytes, sizeof x);
    x[0] &= ~ODD;
    if (!fp_read(&r->x, x)) return false;
    g1_y_squared(&square, &r->x);
    if (!fp_root(&r->y, &square)) return false;
    if (fp_is_odd(&r->y) != (bytes[0] >= ODD)) g1_negate(r, r);
    return true;
}

bool g2_expand(g2_point *r, const u8 *bytes) {
    u8 x[G2_BYTES / 2];
    fp2 square;
    memcpy(x, bytes, sizeof x);
    x[0] &= ~ODD;
    if (!fp2_read(&r->x, x)) return false;
    g2_y_squared(&square, &r->x);
    if (!fp2_root(&r->y, &square)) return false;
    if (fp2_is_odd(&r->y) != (bytes[0] >= ODD)) g2_negate(r, r);
    return true;
}
