/* Shamir's shares modulo 2^128 - 159, as in primitives/sealing/shamir.py. Numbers are big-endian.
 *
 * This does not take constant time: it only sees shares and keys that validators have published.
 */
#include "batching.h"

#define GAP 159 /* between the prime and 2^128 */
#define PRIME (-(number)GAP)
#define LABEL "outcry/seal/commitment/1"

typedef unsigned __int128 number;
typedef struct {
    number high, low;
} wide;

static number load(const bytes16 in) {
    number value = 0;
    for (int i = 0; i < 16; i++) value = value << 8 | in[i];
    return value;
}

static void store(bytes16 out, number value) {
    for (int i = 15; i >= 0; i--, value >>= 8) out[i] = (uint8_t)value;
}

/* a * b + c. No sum overflows: each is a product of two 64-bit words and at most two more words. */
static inline wide multiply_add(number a, number b, number c) {
    number a0 = (uint64_t)a, a1 = a >> 64, b0 = (uint64_t)b, b1 = b >> 64;
    number low = a0 * b0 + (uint64_t)c;
    number cross = a1 * b0 + (low >> 64) + (c >> 64);
    number middle = a0 * b1 + (uint64_t)cross;
    return (wide){a1 * b1 + (cross >> 64) + (middle >> 64), middle << 64 | (uint64_t)low};
}

/* The remainder modulo the prime. The loop turns three times at most. */
static inline number reduce(wide value) {
    while (value.high) value = multiply_add(value.high, GAP, value.low);
    return value.low < PRIME ? value.low : value.low - PRIME;
}

static number evaluate(const number *coefficients, size_t count, size_t point) {
    number value = 0;
    for (size_t i = 0; i < count; i++) value = reduce(multiply_add(value, point, coefficients[i]));
    return value;
}

/* The commitment to the `held` shares of a place, of which the first lies at `point`. */
static void commit(bytes32 out, const bytes32 context, size_t place, size_t point, size_t held,
                   const number *coefficients, size_t threshold) {
    enum { CONTEXT_AT = sizeof LABEL - 1, PLACE_AT = CONTEXT_AT + sizeof(bytes32), SHARES_AT };
    uint8_t message[SHARES_AT + 16 * held];
    memcpy(message, LABEL, CONTEXT_AT);
    memcpy(message + CONTEXT_AT, context, sizeof(bytes32));
    message[PLACE_AT] = (uint8_t)place;
    for (size_t i = 0; i < held; i++)
        store(message + SHARES_AT + 16 * i, evaluate(coefficients, threshold, point + i));
    sodium.sha256(out, message, sizeof message);
}

/* The key of each item, from `threshold` shares and their Lagrange weights. */
EXPORT void batch_combine(bytes16 *keys, size_t count, const bytes16 *shares,
                          const bytes16 *weights, size_t threshold) {
    for (size_t i = 0; i < count; i++) {
        number key = 0;
        for (size_t j = i * threshold; j < (i + 1) * threshold; j++)
            key = reduce(multiply_add(load(shares[j]), load(weights[j]), key));
        store(keys[i], key);
    }
}

/* The commitments of each item, one for every place that holds shares.
 *
 * A polynomial is `threshold` coefficients, the highest first, not yet reduced. `held` has the
 * number of shares by place. There are at most 12 for each validator, so they fit on the stack.
 */
EXPORT void batch_commit(bytes32 *commitments, size_t count, const bytes32 *polynomials,
                         const bytes32 *contexts, size_t threshold, const bytes16 *held,
                         size_t places) {
    number coefficients[threshold];
    for (size_t i = 0; i < count; i++) {
        for (size_t j = 0; j < threshold; j++, polynomials++)
            coefficients[j] = reduce((wide){load(*polynomials), load(*polynomials + 16)});
        for (size_t place = 0, point = 1; place < places; place++) {
            size_t shares = (size_t)load(held[place]);
            if (shares)
                commit(*commitments++, contexts[i], place, point, shares, coefficients, threshold);
            point += shares;
        }
    }
}
