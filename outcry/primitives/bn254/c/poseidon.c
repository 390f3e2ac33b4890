/* Poseidon with sparse partial rounds. poseidon.py makes the table and says why it is right. */
#include "field.h"

enum { WIDTH_MAX = 8, OUTER_ROUNDS = 4 /* full ones, before and after the partial ones */ };

static void fifth_power(fr *x) {
    fr fourth;
    fr_square(&fourth, x);
    fr_square(&fourth, &fourth);
    fr_mul(x, x, &fourth);
}

static void dot(fr *r, const fr *row, const fr *state, size_t width) {
    fr sum, term;
    fr_mul(&sum, &row[0], &state[0]);
    for (size_t i = 1; i < width; i++) {
        fr_mul(&term, &row[i], &state[i]);
        fr_add(&sum, &sum, &term);
    }
    *r = sum;
}

static void mix(fr *state, const fr *matrix, size_t width) {
    fr mixed[WIDTH_MAX];
    for (size_t i = 0; i < width; i++) dot(&mixed[i], &matrix[i * width], state, width);
    memcpy(state, mixed, width * sizeof *state);
}

/* Returns where the table goes on. */
static const fr *full_rounds(fr *state, const fr *table, const fr *matrix, size_t width) {
    for (int round = 0; round < OUTER_ROUNDS; round++) {
        for (size_t i = 0; i < width; i++) {
            fr_add(&state[i], &state[i], table++);
            fifth_power(&state[i]);
        }
        mix(state, matrix, width);
    }
    return table;
}

/* Returns where the table goes on. */
static const fr *partial_rounds(fr *state, const fr *table, size_t rounds, size_t width) {
    for (; rounds; rounds--, table += 2 * width) {
        const fr *constant = table, *row = table + 1, *column = row + width;
        fr_add(&state[0], &state[0], constant);
        fifth_power(&state[0]);
        fr power = state[0], term;
        dot(&state[0], row, state, width);
        for (size_t i = 1; i < width; i++) {
            fr_mul(&term, &column[i - 1], &power);
            fr_add(&state[i], &state[i], &term);
        }
    }
    mix(state, table, width);
    return table + width * width;
}

EXPORT int poseidon_prepare(fr *table, const u8 *words, size_t count) {
    for (size_t i = 0; i < count; i++) fr_read(&table[i], words + i * WORD_BYTES);
    return true;
}

/* One hash for each of `count` groups of `width - 1` words. Returns whether all were scalars. */
EXPORT int poseidon_hash(u8 *hashes, const u8 *words, size_t count, const fr *table, size_t width,
                         size_t rounds) {
    for (; count; count--, hashes += WORD_BYTES) {
        fr state[WIDTH_MAX] = {0};
        for (size_t i = 1; i < width; i++, words += WORD_BYTES)
            if (!fr_read(&state[i], words)) return false;
        const fr *matrix = table, *next = table + width * width;
        next = full_rounds(state, next, matrix, width);
        next = partial_rounds(state, next, rounds, width);
        full_rounds(state, next, matrix, width);
        fr_write(hashes, &state[0]);
    }
    return true;
}
