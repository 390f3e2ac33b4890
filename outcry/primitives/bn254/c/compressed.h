/* Finite points in half their bytes: x as the EVM has it, and in its highest bit whether y is odd.
   An element of fp2 is odd if its imaginary part is; if that is 0, the real part decides.

   Both functions return whether the bytes are a point of the curve. A point has one such form. */
#pragma once

#include "curve.h"

bool g1_expand(g1_point *r, const u8 *bytes);
bool g2_expand(g2_point *r, const u8 *bytes); /* it may be outside the group */
