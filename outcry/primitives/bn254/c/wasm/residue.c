/* The product of residues in WebAssembly, which has neither carries nor products of 128 bits.

   Factors are cut into nine digits of 29 bits: then the 18 products of a column fit into 64 bits.
   Nine steps divide by 2^261, so one factor is first made 32 times as large. */
#include "../field.h"

enum { DIGITS = 9, DIGIT_BITS = 29, MASK = (1 << DIGIT_BITS) - 1, SPARE_BITS = 5 };

/* The digit that begins at bit `first`; bits below 0 are 0. */
INLINE u64 digit_at(const u256 *a, int first) {
    if (first < 0) return a->limb[0] << -first & MASK;
    int i = first / 64, shift = first % 64;
    u64 bits = a->limb[i] >> shift;
    if (shift + DIGIT_BITS > 64 && i + 1 < LIMBS) bits |= a->limb[i + 1] << (64 - shift);
    return bits & MASK;
}

INLINE void multiply(u256 *r, const u256 *a, const u256 *b, const modulus *m) {
    u64 factors[DIGITS], sum = 0;
    u256 result = {{0}};
#pragma unroll
    for (int column = 0; column < 2 * DIGITS; column++) {
#pragma unroll
        for (int i = 0; i < DIGITS; i++) {
            int k = column - i;
            if (k < 0 || k >= DIGITS) continue;
            sum += digit_at(a, i * DIGIT_BITS - SPARE_BITS) * digit_at(b, k * DIGIT_BITS);
            if (k) sum += factors[i] * digit_at(&m->prime, k * DIGIT_BITS);
        }
        if (column < DIGITS) { /* a multiple of the prime makes this digit 0 */
            factors[column] = sum * (m->negated_inverse & MASK) & MASK;
            sum += factors[column] * digit_at(&m->prime, 0);
        } else {
            int first = (column - DIGITS) * DIGIT_BITS, i = first / 64, shift = first % 64;
            result.limb[i] |= (sum & MASK) << shift;
            if (shift && i + 1 < LIMBS) result.limb[i + 1] |= (sum & MASK) >> (64 - shift);
        }
        sum >>= DIGIT_BITS;
    }
    *r = result;
}

/* There is a copy for each field, in which the prime's digits are constants. */
void residue_mul(u256 *r, const u256 *a, const u256 *b, const modulus *m) {
    if (m->negated_inverse == FP.negated_inverse)
        multiply(r, a, b, &FP);
    else
        multiply(r, a, b, &FR);
}
