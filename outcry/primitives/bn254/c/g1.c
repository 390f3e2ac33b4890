/* G1: all points of y^2 = x^3 + 3 over fp. */
#include "curve.h"
#include "halves.h"
#include "lanes.h"

#define GROUP g1
#define FIELD fp

static const fp CURVE_B = {
    {{0x7a17caa950ad28d7, 0x1f6ac17ae15521b9, 0x334bea4e696bd284, 0x2a1f6744ce179d8e}},
};

/* Of 1: (x * this, y) is lambda times (x, y); see halves.h. */
static const fp CUBE_ROOT = {
    {{0x71930c11d782e155, 0xa6bb947cffbe3323, 0xaa303344d4741444, 0x2c3b3f0d26594943}},
};

#include "templates/points.inc"
#include "templates/batch.inc"
#include "templates/products.inc"
#include "templates/buckets.inc"
#include "templates/exports.inc"
