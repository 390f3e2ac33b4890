/* The check of a Groth16 proof (A, B, C), where L is the inputs' sum of the key's points:

       e(-A, B) e(alpha, beta) e(L, gamma) e(C, delta) = 1

   What depends on the key alone is computed once. */
#include "compressed.h"
#include "pairing.h"

enum { DIGIT_BITS = 4, DIGITS = 1 << DIGIT_BITS };

typedef struct {
    fp12 alpha_beta;
    lines gamma, delta;
    g1_point constant;
    size_t inputs;
    g1_point multiples[][DIGITS]; /* of the point of each input */
} prepared_key;

typedef struct {
    g1_point a;
    g2_point b;
    g1_point c;
} proof;

static bool read_finite(g1_point *r, const u8 **next) {
    const u8 *bytes = *next;
    *next += G1_BYTES;
    return g1_read(r, bytes) && !g1_is_infinity(r);
}

static bool read_lines(lines *r, const u8 **next) {
    g2_point q;
    if (!g2_read(&q, *next) || g2_is_infinity(&q) || !g2_in_group(&q)) return false;
    *next += G2_BYTES;
    pairing_lines(r, &q);
    return true;
}

static bool read_multiples(g1_point *r, const u8 **next) {
    g1_jacobian multiples[DIGITS] = {0};
    g1_point p;
    if (!read_finite(&p, next)) return false;
    for (int i = 1; i < DIGITS; i++) g1_add_point(&multiples[i], &multiples[i - 1], &p);
    g1_to_points(r, multiples, DIGITS);
    return true;
}

static bool read_proof(proof *r, const u8 *bytes) {
    const u8 *b = bytes + G1_BYTES / 2, *c = b + G2_BYTES / 2;
    return g1_expand(&r->a, bytes) && g1_expand(&r->c, c) && g2_expand(&r->b, b) &&
           g2_in_group(&r->b);
}

/* All inputs share their doublings. */
static void sum_inputs(g1_point *r, const prepared_key *key, const u8 *words) {
    g1_jacobian sum = {0};
    for (int place = 0; place < 2 * WORD_BYTES; place++) {
        for (int i = 0; i < DIGIT_BITS; i++) g1_double(&sum, &sum);
        for (size_t i = 0; i < key->inputs; i++) {
            u8 two = words[i * WORD_BYTES + place / 2];
            g1_add_point(&sum, &sum, &key->multiples[i][place % 2 ? two % DIGITS : two / DIGITS]);
        }
    }
    g1_add_point(&sum, &sum, &key->constant);
    g1_to_point(r, &sum);
}

EXPORT int verifier_key_bytes(size_t inputs) {
    return (int)(sizeof(prepared_key) + inputs * sizeof(g1_point[DIGITS]));
}

/* Returns whether all points of the key are finite and in their groups. */
EXPORT int verifier_prepare(prepared_key *r, const u8 *key, size_t inputs) {
    lines beta;
    pair alpha_beta = {.q = &beta};
    if (!(read_finite(&alpha_beta.p, &key) && read_lines(&beta, &key) &&
          read_lines(&r->gamma, &key) && read_lines(&r->delta, &key) &&
          read_finite(&r->constant, &key)))
        return false;
    for (r->inputs = 0; r->inputs < inputs; r->inputs++)
        if (!read_multiples(r->multiples[r->inputs], &key)) return false;
    pairing_loop(&r->alpha_beta, &alpha_beta, 1);
    return true;
}

/* Writes a compressed proof as the EVM reads it. Returns whether its points are in their groups. */
EXPORT int verifier_expand(u8 *points, const u8 *compressed) {
    proof read;
    if (!read_proof(&read, compressed)) return false;
    g1_write(points, &read.a);
    g2_write(points + G1_BYTES, &read.b);
    g1_write(points + G1_BYTES + G2_BYTES, &read.c);
    return true;
}

/* Whether a compressed proof holds for these inputs: a scalar for each that the key has. */
EXPORT int verifier_check(const prepared_key *key, const u8 *compressed, const u8 *inputs) {
    proof read;
    if (!read_proof(&read, compressed)) return false;
    lines through_b;
    pairing_lines(&through_b, &read.b);
    pair pairs[] = {{.q = &through_b}, {.q = &key->gamma}, {read.c, &key->delta}};
    g1_negate(&pairs[0].p, &read.a);
    sum_inputs(&pairs[1].p, key, inputs);

    fp12 product;
    pairing_loop(&product, pairs, sizeof pairs / sizeof *pairs);
    fp12_mul(&product, &product, &key->alpha_beta);
    return pairing_is_one(&product);
}
