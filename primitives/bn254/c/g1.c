/* G1: all points of y^2 = x^3 + 3 over fp. */
#include "curve.h"

#define GROUP g1
#define FIELD fp

static const fp CURVE_B = {
    {{0x7a17caa950ad28d7, 0x1f6ac17ae15521b9, 0x334bea4e696bd284, 0x2a1f6744ce179d8e}},
};

#include "points.inc"
