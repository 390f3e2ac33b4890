/* G2: the points of the scalars' order on y^2 = x^3 + 3 / (9 + i) over fp2. */
#include "curve.h"
#include "halves.h"
#include "lanes.h"

#define GROUP g2
#define FIELD fp2

static const fp2 CURVE_B = {
    .re = {{{0x3bf938e377b802a8, 0x020b1b273633535d, 0x26b7edf049755260, 0x2514c6324384a86d}}},
    .im = {{{0x38e7ecccd1dcff67, 0x65f0b37d93ce0d3e, 0xd749d0dd22ac00aa, 0x0141b9ce4a688d4d}}},
};

/* Of 1: (x * this, y) is lambda times (x, y); see halves.h. */
static const fp2 CUBE_ROOT = {
    .re = {{{0x3350c88e13e80b9c, 0x7dce557cdb5e56b9, 0x6001b4b8b615564a, 0x2682e617020217e0}}},
};

#include "templates/points.inc"
#include "templates/batch.inc"
#include "templates/products.inc"
#include "templates/buckets.inc"
#include "templates/exports.inc"
