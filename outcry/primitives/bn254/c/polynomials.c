/* Polynomials over the scalars, given by their values at all powers of a root of unity.

   `size` is a power of two and the order of the root. Numbers come and go as u256 below the order.
   Transforms are linear and their factors are residues, so numbers pass through them as they are,
   without Montgomery's form. */
#include "field.h"

/* A domain times this shares no point with the domain. */
static const u256 COSET = {{5}};

/* first, first * ratio, first * ratio^2, ...; to be given back by free(). */
static fr *progression(fr first, const fr *ratio, size_t count) {
    fr *terms = allocate(count, sizeof *terms);
    for (size_t i = 0; i < count; i++) {
        terms[i] = first;
        fr_mul(&first, &first, ratio);
    }
    return terms;
}

static fr residue_of(const u256 *number) {
    fr r;
    fr_from_number(&r, number);
    return r;
}

static fr inverse_of(fr a) {
    fr_invert(&a, &a);
    return a;
}

/* The next index if bits count from the other end. */
INLINE size_t next_reversed(size_t index, size_t size) {
    size_t bit = size / 2;
    for (; index & bit; bit /= 2) index ^= bit;
    return index | bit;
}

/* x[i] becomes the sum of x[k] * powers[1]^(i k), and lies at i with its bits reversed. */
static void transform_to_reversed(fr *x, size_t size, const fr *powers) {
    for (size_t span = size / 2, stride = 1; span; span /= 2, stride *= 2)
        for (fr *block = x; block < x + size; block += 2 * span)
            for (size_t i = 0; i < span; i++) {
                fr *low = block + i, *high = low + span, sum;
                fr_add(&sum, low, high);
                fr_sub(high, low, high);
                if (i) fr_mul(high, high, &powers[i * stride]);
                *low = sum;
            }
}

/* The same sums, from x in that order to results in the natural one. */
static void transform_from_reversed(fr *x, size_t size, const fr *powers) {
    for (size_t span = 1, stride = size / 2; span < size; span *= 2, stride /= 2)
        for (fr *block = x; block < x + size; block += 2 * span)
            for (size_t i = 0; i < span; i++) {
                fr *low = block + i, *high = low + span, turned = *high;
                if (i) fr_mul(&turned, high, &powers[i * stride]);
                fr_sub(high, low, &turned);
                fr_add(low, low, &turned);
            }
}

/* The number that has passed through as `a`. */
static void write_number(u256 *number, const fr *a) {
    if (u256_sub(number, &a->held, &FR.prime)) *number = a->held;
}

/* The coefficients of the polynomial with these values, which are lost. */
EXPORT int polynomial_through(u256 *coefficients, fr *values, size_t size, const u256 *root) {
    fr back = inverse_of(residue_of(root)), share = inverse_of(residue_of(&(u256){{size}}));
    fr *powers = progression((fr){FR.one}, &back, size / 2);
    transform_to_reversed(values, size, powers);
    for (size_t i = 0, k = 0; i < size; i++, k = next_reversed(k, size)) {
        fr_mul(&values[i], &values[i], &share);
        write_number(&coefficients[k], &values[i]);
    }
    free(powers);
    return true;
}

/* From the values of a polynomial on the domain to those on the coset. */
static void move_to_coset(fr *values, size_t size, const u256 *root) {
    fr forth = residue_of(root), back = inverse_of(forth), coset = residue_of(&COSET);
    fr *powers = progression((fr){FR.one}, &back, size / 2);
    transform_to_reversed(values, size, powers);
    free(powers);

    fr *factors = progression(inverse_of(residue_of(&(u256){{size}})), &coset, size);
    for (size_t i = 0, k = 0; i < size; i++, k = next_reversed(k, size))
        fr_mul(&values[i], &values[i], &factors[k]);
    free(factors);

    powers = progression((fr){FR.one}, &forth, size / 2);
    transform_from_reversed(values, size, powers);
    free(powers);
}

/* The coefficients of a * b / (X^size - 1), without the rest; the values of a and b are lost.

   Let a * b = low + X^size * high; the result is `high`. On the domain X^size is 1, so the values
   there give low + high. Those on the coset give low + COSET^size * high. */
EXPORT int polynomial_quotient(u256 *quotient, fr *a, fr *b, size_t size, const u256 *root) {
    fr *on_domain = allocate(size, sizeof *on_domain), *on_coset = a;
    for (size_t i = 0; i < size; i++) fr_mul(&on_domain[i], &a[i], &b[i]);
    move_to_coset(a, size, root);
    move_to_coset(b, size, root);
    for (size_t i = 0; i < size; i++) fr_mul(&on_coset[i], &a[i], &b[i]);

    fr one = {FR.one}, back = inverse_of(residue_of(root)), coset = residue_of(&COSET);
    fr *powers = progression(one, &back, size / 2);
    transform_to_reversed(on_domain, size, powers);
    transform_to_reversed(on_coset, size, powers);

    /* Products of two numbers lack a factor 2^256, and transforms have one of `size` too many. */
    fr scale, count = residue_of(&(u256){{size}}), unshift = inverse_of(coset);
    fr_pow(&scale, &coset, &(u256){{size}});
    fr_sub(&scale, &scale, &one);
    fr_mul(&scale, &scale, &count);
    scale = inverse_of(scale);
    fr_mul(&scale, &scale, &(fr){FR.shift});

    fr *factors = progression(scale, &unshift, size);
    for (size_t i = 0, k = 0; i < size; i++, k = next_reversed(k, size)) {
        fr_mul(&on_coset[i], &on_coset[i], &factors[k]);
        fr_mul(&on_domain[i], &on_domain[i], &scale);
        fr_sub(&on_coset[i], &on_coset[i], &on_domain[i]);
        write_number(&quotient[k], &on_coset[i]);
    }
    free(factors);
    free(powers);
    free(on_domain);
    return true;
}

/* sums[row] = the sum of coefficient * wire over the terms of a sparse row. */
EXPORT int polynomial_values(fr *sums, size_t rows, const u32 *starts, const u32 *wires,
                             const u32 *coefficients, const u256 *table, size_t table_size,
                             const fr *witness) {
    fr *factors = allocate(table_size, sizeof *factors);
    for (size_t i = 0; i < table_size; i++) factors[i] = residue_of(&table[i]);
    for (size_t row = 0; row < rows; row++) {
        fr_set_zero(&sums[row]);
        for (u32 i = starts[row]; i < starts[row + 1]; i++) {
            fr product;
            fr_mul(&product, &witness[wires[i]], &factors[coefficients[i]]);
            fr_add(&sums[row], &sums[row], &product);
        }
    }
    free(factors);
    return true;
}
