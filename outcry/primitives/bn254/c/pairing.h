/* The optimal ate pairing of BN254, for checks that a product of pairings is one.

       pairing_lines(&lines, &q);                  // once for each point of G2
       pairing_loop(&value, &(pair){p, &lines}, 1);
       pairing_is_one(&value);                     // of a product of such values */
#pragma once

#include "curve.h"
#include "tower.h"

enum { PAIRING_LINES = 88 };

/* Its value at a point of G1 is by_y y + by_x x w + constant w^3. */
typedef struct {
    fp2 by_y, by_x, constant;
} line;

/* The tangents and chords that Miller's loop meets for one point of G2. */
typedef struct {
    line at[PAIRING_LINES];
} lines;

typedef struct {
    g1_point p; /* infinity counts as one */
    const lines *q;
} pair;

/* Whether a point of the curve over fp2 has the order of the scalars, or is infinity. */
bool g2_in_group(const g2_point *q);

/* The point must be in G2, and not infinity. */
void pairing_lines(lines *r, const g2_point *q);

void pairing_loop(fp12 *r, const pair *pairs, size_t count);
bool pairing_is_one(const fp12 *looped);
