/* The products that quad.h declares; the plain kernel has none.

   A product has ten columns of 52 bits, and the lower five must go. Four are folded: replaced by
   their multiples of 2^-208 ... 2^-52 modulo p, none of which waits for another. The fifth is
   cleared by a multiple of p, as Montgomery does. */
#ifdef KERNEL_FAST
#include "quad.h"

enum { COLUMNS = 2 * QUAD_LIMBS, FOLDED = QUAD_LIMBS - 1 };

/* FOLDS[i] = 2^(52 * (i - 4)) modulo p, within p / 2 of 0 */
static const quad_factor FOLDS[FOLDED] = {
    {{FOUR(-0x7eaab2219c1ff), FOUR(0x72d523aeb5667), FOUR(-0x670ba589e89ef),
      FOUR(0x11fce488cd4ef), FOUR(-0x015d910a966bd)}},
    {{FOUR(-0x258fe8fdb658e), FOUR(0x4cccc4f3f0934), FOUR(0x7b3c13a1cf42a),
      FOUR(0x4317c0fcb5268), FOUR(-0x0179552a3b29b)}},
    {{FOUR(-0x52621ea7d3dab), FOUR(-0x752d43d5a0274), FOUR(0x09ad1fe489ff9),
      FOUR(-0x788b193c42029), FOUR(0x0131d64f7d9d7)}},
    {{FOUR(-0x36c5c211dd3ab), FOUR(-0x1ea0b15daf888), FOUR(0x37f0b49e7cd64),
      FOUR(0x2079e650a0895), FOUR(0x006234192d7a1)}},
};
static const quad_factor PRIME = {
    {FOUR(0x08c16d87cfd47), FOUR(-0x6e978e3572c3e), FOUR(0x181585d97816b),
     FOUR(-0x5fd647afba498), FOUR(0x030644e72e132)},
};
static const __m256d NEGATED_INVERSE = FOUR(0x20782e4866389); /* -1 / p modulo 2^52 */

/* If this is added to a product within 2^103 of 0, the last bit of the sum counts 2^52. */
static const __m256d SPLITTER = FOUR(0x1.8p104);
#define BITS_OF_SPLITTER 0x4678000000000000ull

/* columns[i], columns[i + 1] += the lower and the higher half of x * y[i]. Each half is added as
   the bits of a double, and so with BITS_OF_2_52 or BITS_OF_SPLITTER too much. */
INLINE void add_row(integers *columns, __m256d x, const quad_factor *y) {
    UNROLLED for (int i = 0; i < QUAD_LIMBS; i++) {
        __m256d high = _mm256_fmadd_pd(x, y->digit[i], SPLITTER);
        __m256d low = _mm256_fmadd_pd(x, y->digit[i], (__m256d)FOUR(0x1.8p104 + 0x1p52) - high);
        columns[i] += (integers)low;
        columns[i + 1] += (integers)high;
        /* Else the compiler puts the sums off, and runs out of registers. */
        __asm__ volatile("" : "+x"(columns[i]), "+x"(columns[i + 1]));
    }
}

/* How many lower halves a column gets from so many products, and from the five rows that reduce. */
INLINE u64 halves_in(int column, int products) {
    if (column < 0 || column == COLUMNS - 1) return 0;
    int of_product = column < QUAD_LIMBS ? column + 1 : COLUMNS - 1 - column;
    return products * of_product + (column >= FOLDED ? QUAD_LIMBS : 0);
}

/* What a column begins with: the bias of one that will go, less all that it will get too much. */
INLINE integers start_of(int column, int products) {
    u64 bias = column < QUAD_LIMBS ? bias_of(column) : 0;
    if (column == QUAD_LIMBS) bias = lift_of(column) - lift_of(0);
    u64 start = bias - halves_in(column, products) * BITS_OF_2_52 -
                halves_in(column - 1, products) * BITS_OF_SPLITTER;
    return (integers)FOUR(start);
}

/* r = (left[0] * right[0] + ...) / 2^260 */
INLINE void sum_of_products(quad *r, const quad_factor *left[], const quad_factor *right[],
                            int products) {
    integers columns[COLUMNS];
    __m256d gone[FOLDED];
    UNROLLED for (int i = 0; i < QUAD_LIMBS; i++) columns[i] = start_of(i, products);
    UNROLLED for (int i = 0; i < QUAD_LIMBS; i++) {
        columns[QUAD_LIMBS + i] = start_of(QUAD_LIMBS + i, products);
        UNROLLED for (int k = 0; k < products; k++)
            add_row(columns + i, left[k]->digit[i], right[k]);
        if (i == FOLDED) break;
        gone[i] = digit_in(columns[i]);
        columns[i + 1] += columns[i] >> LIMB_BITS;
    }
    UNROLLED for (int i = 0; i < FOLDED; i++) add_row(columns + FOLDED, gone[i], &FOLDS[i]);

    __m256d last = digit_in(columns[FOLDED]);
    __m256d high = _mm256_fmadd_pd(last, NEGATED_INVERSE, SPLITTER);
    add_row(columns + FOLDED, _mm256_fmadd_pd(last, NEGATED_INVERSE, SPLITTER - high), &PRIME);
    columns[QUAD_LIMBS] += columns[FOLDED] >> LIMB_BITS;
    UNROLLED for (int i = 0; i < QUAD_LIMBS; i++) r->limb[i] = columns[QUAD_LIMBS + i];
}

void quad_mul(quad *r, const quad_factor *a, const quad_factor *b) {
    sum_of_products(r, &a, &b, 1);
}

void quad_mul_twice(quad *r, const quad_factor *a, const quad_factor *b, const quad_factor *c,
                    const quad_factor *d) {
    sum_of_products(r, (const quad_factor *[]){a, c}, (const quad_factor *[]){b, d}, 2);
}
#endif
