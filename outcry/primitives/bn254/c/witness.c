/* All wires of a circuit from its inputs and secrets, row by row.

   privacy/circuit/compiled.py says what the arrays mean, and has checked every index in them. */

#include "field.h"

enum { CHECK, PRODUCT, INVERSE, BITS };
enum { ONE, MINUS_ONE }; /* the first two coefficients */

typedef struct {
    const u32 *starts, *wires, *coefficients;
} matrix;

typedef struct {
    matrix a, b, c;
    const fr *coefficients;
    fr *wires;
} circuit;

static fr side(const circuit *whole, const matrix *m, size_t row) {
    fr sum, term;
    fr_set_zero(&sum);
    for (u32 entry = m->starts[row]; entry < m->starts[row + 1]; entry++) {
        const fr *wire = &whole->wires[m->wires[entry]];
        u32 coefficient = m->coefficients[entry];
        if (coefficient == ONE) {
            fr_add(&sum, &sum, wire);
        } else if (coefficient == MINUS_ONE) {
            fr_sub(&sum, &sum, wire);
        } else {
            fr_mul(&term, &whole->coefficients[coefficient], wire);
            fr_add(&sum, &sum, &term);
        }
    }
    return sum;
}

/* A * B - C, which is 0 if the row holds. */
static fr excess(const circuit *whole, size_t row) {
    fr a = side(whole, &whole->a, row), b = side(whole, &whole->b, row);
    fr c = side(whole, &whole->c, row);
    fr_mul(&a, &a, &b);
    fr_sub(&a, &a, &c);
    return a;
}

static void set_quotient(const circuit *whole, size_t row, fr *target) {
    fr a = side(whole, &whole->a, row), c = side(whole, &whole->c, row);
    fr_invert(target, &a);
    fr_mul(target, target, &c);
}

/* The lowest bits of C: if it has more, the row will not hold. */
static void set_bits(const circuit *whole, size_t row, fr *targets) {
    fr c = side(whole, &whole->c, row);
    u256 number;
    fr_to_number(&number, &c);
    for (u32 bit = 0; bit < whole->a.starts[row + 1] - whole->a.starts[row]; bit++)
        if (u256_bits(&number, bit, 1)) fr_set_one(&targets[bit]);
}

/* Gives the row's target, which is still 0, its value. Returns whether the row holds then. */
static bool solve_row(const circuit *whole, size_t row, u8 step, fr *target) {
    if (step == PRODUCT) {
        *target = excess(whole, row);
        return true;
    }
    if (step == INVERSE) set_quotient(whole, row, target);
    if (step == BITS) set_bits(whole, row, target);
    fr rest = excess(whole, row);
    return fr_is_zero(&rest);
}

static fr *scalars_of(const u256 *numbers, size_t count) {
    fr *scalars = allocate(count, sizeof *scalars);
    for (size_t i = 0; i < count; i++) fr_from_number(&scalars[i], &numbers[i]);
    return scalars;
}

/* `wires` has the one, the inputs and the secrets, and 0 elsewhere; it gets all others. `broken`
   gets a byte for each row, 1 if it does not hold. Returns 0. */
EXPORT int circuit_solve(u256 *wires, size_t wire_count, u8 *broken, size_t rows,
                         const u8 *steps, const u32 *targets,
                         const u256 *coefficients, size_t coefficient_count,
                         const u32 *a_starts, const u32 *a_wires, const u32 *a_coefficients,
                         const u32 *b_starts, const u32 *b_wires, const u32 *b_coefficients,
                         const u32 *c_starts, const u32 *c_wires, const u32 *c_coefficients) {
    fr *factors = scalars_of(coefficients, coefficient_count);
    circuit whole = {
        .a = {a_starts, a_wires, a_coefficients},
        .b = {b_starts, b_wires, b_coefficients},
        .c = {c_starts, c_wires, c_coefficients},
        .coefficients = factors,
        .wires = scalars_of(wires, wire_count),
    };
    for (size_t row = 0; row < rows; row++)
        broken[row] = !solve_row(&whole, row, steps[row], &whole.wires[targets[row]]);
    for (size_t i = 0; i < wire_count; i++) fr_to_number(&wires[i], &whole.wires[i]);
    free(whole.wires);
    free(factors);
    return 0;
}
