/* G2: the points of the scalars' order on y^2 = x^3 + 3 / (9 + i) over fp2. */
#include "curve.h"

#define GROUP g2
#define FIELD fp2

static const fp2 CURVE_B = {
    .re = {{{0x3bf938e377b802a8, 0x020b1b273633535d, 0x26b7edf049755260, 0x2514c6324384a86d}}},
    .im = {{{0x38e7ecccd1dcff67, 0x65f0b37d93ce0d3e, 0xd749d0dd22ac00aa, 0x0141b9ce4a688d4d}}},
};

#include "points.inc"
